package large

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pawl-go/pawl/internal/contract/compressed"
)

// Place has the chunks of one log. A value must be stored in the place of the log that gets the record with its reference. The methods
// are safe for concurrent use. Each of them keeps its chunks for at least [Lease], even if no record refers to them.
type Place interface {
	// PutChunk stores a chunk, which is one frame of Zstandard, as safely as any later record of the caller. It may keep the slice.
	PutChunk(ctx context.Context, id ID, frame []byte) error
	// Chunk returns the frame of a chunk, which the caller must not change. It returns engine.ErrNotFound if the chunk is gone.
	Chunk(ctx context.Context, id ID) ([]byte, error)
	// KeepChunks returns engine.ErrNotFound if one of the chunks is gone.
	KeepChunks(ctx context.Context, ids []ID) error
}

const (
	// Lease is the least time for which an engine keeps a chunk after its last use.
	Lease = time.Minute
	// renewal is the time after which a slow transfer asks the engine to keep its chunks.
	renewal = Lease / 4
	// atOnce is the number of chunks of one value that are under way, so that they share round trips and commits.
	atOnce = 4
)

var (
	// ErrDamaged means that a chunk cannot be decompressed, or does not match its hash.
	ErrDamaged = errors.New("a large value is damaged")
	// ErrTooLarge means that the source of [Write] exceeds the limit.
	ErrTooLarge = errors.New("the value is too large")
)

// Store stores a value of 1 to Limit bytes, and returns its reference.
func Store(ctx context.Context, p Place, value []byte) (Reference, error) {
	if len(value) <= ChunkBytes {
		r := Describe(value)
		return r, p.PutChunk(ctx, r.Chunks[0], compressed.Frame(value))
	}
	return store(ctx, p, func() ([]byte, error) {
		chunk := value[:min(len(value), ChunkBytes)]
		value = value[len(chunk):]
		return chunk, nil
	})
}

// Write is Store for a value of up to limit bytes that is never in memory as a whole. The source must not be empty.
func Write(ctx context.Context, p Place, source io.Reader, limit int) (Reference, error) {
	left, chunk := min(limit, Limit), bytes.NewBuffer(make([]byte, 0, ChunkBytes+bytes.MinRead))
	return store(ctx, p, func() ([]byte, error) {
		chunk.Reset()
		_, err := chunk.ReadFrom(io.LimitReader(source, ChunkBytes))
		if left -= chunk.Len(); left < 0 {
			return nil, ErrTooLarge
		}
		return chunk.Bytes(), err
	})
}

// store stores the chunks that next returns, up to an empty one. It needs a chunk only until the next call.
func store(ctx context.Context, p Place, next func() ([]byte, error)) (r Reference, _ error) {
	puts, putting := errgroup.WithContext(ctx)
	puts.SetLimit(atOnce)
	for renewed := time.Now(); putting.Err() == nil; {
		chunk, err := next()
		if err != nil || len(chunk) == 0 {
			return r, errors.Join(err, puts.Wait())
		}
		if time.Since(renewed) > renewal {
			if err := puts.Wait(); err != nil {
				return r, err
			}
			if err := p.KeepChunks(ctx, r.Chunks); err != nil {
				return r, err
			}
			puts, putting = errgroup.WithContext(ctx)
			puts.SetLimit(atOnce)
			renewed = time.Now()
		}
		if r.Size == 0 {
			r.Head = bytes.Clone(chunk[:min(len(chunk), HeadBytes)])
		}
		id, frame, ctx := IDOf(chunk), compressed.Frame(chunk), putting // here, so that one value takes only one processor
		r.Size, r.Chunks = r.Size+len(chunk), append(r.Chunks, id)
		puts.Go(func() error { return p.PutChunk(ctx, id, frame) })
	}
	if err := puts.Wait(); err != nil {
		return r, err
	}
	return r, context.Cause(ctx)
}

// Fetch returns the value for which a reference stands, in new memory. It returns any other value as it is.
func Fetch(ctx context.Context, p Place, value []byte) ([]byte, error) {
	r, ok := Parse(value)
	if !ok {
		return value, nil
	}
	whole := make([]byte, r.Size)
	if len(r.Chunks) == 1 {
		return whole, fetchChunk(ctx, p, r.Chunks[0], whole)
	}
	gets, ctx := errgroup.WithContext(ctx)
	gets.SetLimit(atOnce)
	left, renewed := r.Chunks, time.Now()
	for room := range slices.Chunk(whole, ChunkBytes) {
		if ids := left; time.Since(renewed) > renewal {
			gets.Go(func() error { return p.KeepChunks(ctx, ids) })
			renewed = time.Now()
		}
		id := left[0]
		left = left[1:]
		gets.Go(func() error { return fetchChunk(ctx, p, id, room) })
	}
	return whole, gets.Wait()
}

// Copy is Fetch for a value that is never in memory as a whole. It writes nothing if a chunk is gone.
func Copy(ctx context.Context, w io.Writer, p Place, value []byte) error {
	r, ok := Parse(value)
	if !ok {
		_, err := w.Write(value)
		return err
	}
	room, renewed := make([]byte, min(r.Size, ChunkBytes)), time.Time{}
	for i, id := range r.Chunks {
		if len(r.Chunks) > 1 && time.Since(renewed) > renewal {
			if err := p.KeepChunks(ctx, r.Chunks[i:]); err != nil {
				return err
			}
			renewed = time.Now()
		}
		room = room[:min(len(room), r.Size-i*ChunkBytes)]
		if err := fetchChunk(ctx, p, id, room); err != nil {
			return err
		}
		if _, err := w.Write(room); err != nil {
			return err
		}
	}
	return nil
}

// fetchChunk fills room with a chunk of that size.
func fetchChunk(ctx context.Context, p Place, id ID, room []byte) error {
	if err := context.Cause(ctx); err != nil {
		return err
	}
	frame, err := p.Chunk(ctx, id)
	if err != nil {
		return err
	}
	if err := compressed.Expand(room, frame); err != nil {
		return fmt.Errorf("%w: chunk %v: %w", ErrDamaged, id, err)
	}
	if IDOf(room) != id {
		return fmt.Errorf("%w: chunk %v has another content", ErrDamaged, id)
	}
	return nil
}

type referencesKey struct{}

// WithReferences returns a context in which a worker gives its caller the references of outcomes, and not the values. It is for
// callers that pass a value on with [Copy].
func WithReferences(ctx context.Context) context.Context {
	return context.WithValue(ctx, referencesKey{}, true)
}

// WantsReferences reports whether a context comes from WithReferences.
func WantsReferences(ctx context.Context) bool { return ctx.Value(referencesKey{}) != nil }
