package large

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// place forgets a chunk when its lease is over.
type place struct {
	mu     sync.Mutex
	frames map[ID][]byte
	used   map[ID]time.Time
}

var errGone = errors.New("gone")

func newPlace() *place { return &place{frames: map[ID][]byte{}, used: map[ID]time.Time{}} }

func (p *place) PutChunk(_ context.Context, id ID, frame []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.frames[id], p.used[id] = frame, time.Now()
	return nil
}

func (p *place) Chunk(ctx context.Context, id ID) ([]byte, error) {
	err := p.KeepChunks(ctx, []ID{id})
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.frames[id], err
}

func (p *place) KeepChunks(_ context.Context, ids []ID) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range ids {
		if time.Since(p.used[id]) > Lease {
			return errGone
		}
		p.used[id] = time.Now()
	}
	return nil
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	return b
}

func TestAValueComesBackEqual(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	for _, size := range []int{1, HeadBytes, From, ChunkBytes - 1, ChunkBytes, ChunkBytes + 1, 9*ChunkBytes + 7} {
		p, value := newPlace(), noise(size)
		stored, err := Store(ctx, p, value)
		if err != nil {
			t.Fatal(err)
		}
		written, err := Write(ctx, newPlace(), bytes.NewReader(value), size)
		ref := stored.Encode()
		if err != nil || !bytes.Equal(written.Encode(), ref) || !bytes.Equal(Describe(value).Encode(), ref) {
			t.Fatalf("%d bytes: the references differ: %v", size, err)
		}
		var copied bytes.Buffer
		fetched, err := Fetch(ctx, p, ref)
		if err = errors.Join(err, Copy(ctx, &copied, p, ref)); err != nil || !bytes.Equal(fetched, value) || !bytes.Equal(copied.Bytes(), value) {
			t.Errorf("%d bytes come back changed: %v", size, err)
		}
		if Size(ref) != size || !Equal(ref, value) || Equal(ref, append(value[:size-1:size-1], ^value[size-1])) || len(ref) > Weight(value, 1) {
			t.Errorf("%d bytes: the reference %s does not describe them", size, ref)
		}
		if _, err := Write(ctx, p, bytes.NewReader(value), size-1); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%d bytes above the limit: %v", size, err)
		}
	}
}

func TestAChangedChunkIsFound(t *testing.T) {
	t.Parallel()
	p := newPlace()
	first, _ := Store(t.Context(), p, []byte("one"))
	second, _ := Store(t.Context(), p, []byte("two"))
	for _, frame := range [][]byte{p.frames[second.Chunks[0]], nil, []byte("no frame")} {
		p.frames[first.Chunks[0]] = frame
		if _, err := Fetch(t.Context(), p, first.Encode()); !errors.Is(err, ErrDamaged) {
			t.Errorf("frame %q: %v", frame, err)
		}
	}
}

// slow passes a chunk in ten seconds.
type slow struct{ io.ReadWriter }

func (s slow) Read(b []byte) (int, error) {
	n, err := s.ReadWriter.Read(b)
	time.Sleep(10 * time.Second * time.Duration(n) / ChunkBytes)
	return n, err
}

func (s slow) Write(b []byte) (int, error) {
	time.Sleep(10 * time.Second)
	return s.ReadWriter.Write(b)
}

func TestSlowTransfersKeepTheirChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, value := newPlace(), noise(20*ChunkBytes)
		r, err := Write(t.Context(), p, slow{bytes.NewBuffer(value)}, Limit)
		if err != nil {
			t.Fatal(err)
		}
		var copied bytes.Buffer
		if err := Copy(t.Context(), slow{&copied}, p, r.Encode()); err != nil || !bytes.Equal(copied.Bytes(), value) {
			t.Errorf("the value comes back changed: %v", err)
		}
	})
}

func TestReferencesAreFoundInOtherData(t *testing.T) {
	t.Parallel()
	one, two := Describe([]byte("one")), Reference{Size: Limit, Digest: 1<<64 - 1, Chunks: make([]ID, Limit/ChunkBytes), Head: noise(HeadBytes)}
	data, _ := json.Marshal([]string{mark, string(one.Encode()), mark + "1.0.", string(two.Encode())})
	if got := ChunksIn(data); !slices.Equal(got, slices.Concat(one.Chunks, two.Chunks)) {
		t.Errorf("found %d chunks", len(got))
	}
	if json.Valid(one.Encode()) {
		t.Error("a reference could be mistaken for a value")
	}
}

func FuzzParse(f *testing.F) {
	f.Add(Describe([]byte("one")).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		r, ok := Parse(b)
		if ids := ChunksIn(b); ok && !slices.Equal(ids, r.Chunks) {
			t.Errorf("%q has the chunks %v and %v", b, ids, r.Chunks)
		}
	})
}
