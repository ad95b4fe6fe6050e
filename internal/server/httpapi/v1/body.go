package v1

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"

	"github.com/pawl-go/pawl/internal/codec/jsonstream"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// streamBytes is the memory of a value that is being stored: the chunks that are under way, and their frames.
const streamBytes = 9 * large.ChunkBytes

// open admits a body of up to limit bytes. It returns a small body at once, and for any other a reader once there is room.
func (p *passage) open(limit int, tooLarge func(size string) error) (small []byte, rest io.Reader, err error) {
	p.limit, p.tooLarge = limit, tooLarge
	size := int(min(p.r.ContentLength, 1<<30))
	if size > limit {
		return nil, nil, p.refuse(tooLarge(fmt.Sprint("larger than ", limit)))
	}
	if size < large.From { // or unknown
		if small, err = io.ReadAll(io.LimitReader(p, large.From)); err != nil || len(small) < large.From {
			return small, nil, err
		}
		size = limit
	}
	if size > max(p.most, large.Inspected) {
		err = p.enter(p.streams, streamBytes)
	} else {
		err = p.enter(p.bodies, size+min(size, streamBytes/2)) // it is compressed meanwhile
	}
	p.isPaced = true
	return nil, io.MultiReader(bytes.NewReader(small), p), err
}

// readUpTo returns the first bytes of a body, and more than most only if it has more.
func (p *passage) readUpTo(source io.Reader, most int) ([]byte, error) {
	var b bytes.Buffer
	if size := p.r.ContentLength; size > 0 {
		b.Grow(int(min(size, int64(most))) + 1 + bytes.MinRead)
	}
	_, err := b.ReadFrom(io.LimitReader(source, int64(most)+1))
	return b.Bytes(), err
}

// received reads a body that is no value.
func received(r *http.Request) ([]byte, error) {
	p := passageOf(r)
	if p.kept != nil {
		return p.kept, nil
	}
	b, rest, err := p.open(p.most, p.documentTooLarge)
	if rest != nil && err == nil {
		b, err = p.readUpTo(rest, p.most)
	}
	p.kept = b
	return b, err
}

func (p *passage) documentTooLarge(size string) error {
	if p.payload <= large.Inspected {
		return p.valueTooLarge(size)
	}
	return problem(engine.ErrTooLarge, "the body is %s bytes: divide the request, or send a large value as the whole body of its own route, "+
		"such as POST /v1/actors/{type}/{id}/call/{method} or PUT .../state/{key}", size)
}

func (p *passage) valueTooLarge(size string) error {
	advice := "keep"
	if p.payload < large.Limit {
		advice = "raise the limit of payloads, or keep"
	}
	return problem(engine.ErrTooLarge, "the body is %s bytes: %s the data in a file or an object store and pass its name", size, advice)
}

// use is what a route does with the value in its body.
type use uint8

const (
	asInput  use = iota // an empty body stands for none
	asState             // or as a published event
	asAnswer            // without white space, so that an answer is the same however it is indented
	asOffer             // likewise, and engine.Offer.Check bounds its nesting
)

// target returns the actor whose log gets a value.
type target func(context.Context) (engine.Actor, error)

func actorIs(a engine.Actor) target {
	return func(context.Context) (engine.Actor, error) { return a, nil }
}

// valueOf reads a body that is the application's: JSON, or anything that is said to be application/octet-stream. It stores a value
// above large.Inspected while that arrives, and returns the reference.
func (h *Handler) valueOf(r *http.Request, as use, to target) ([]byte, error) {
	p := passageOf(r)
	media, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	isJSON := media != "application/octet-stream"
	value, rest, err := p.open(p.payload, p.valueTooLarge)
	switch {
	case err != nil:
	case rest != nil && isJSON:
		return h.streamJSON(r, jsonstream.NewReader(human.TextReader(rest)), as, to)
	case rest != nil:
		value, err = h.stream(r, rest, to)
	case len(value) == 0 && as == asInput:
		return nil, nil
	case isJSON:
		value, err = jsonOf(value)
	default:
		err = checkBytes(value)
	}
	if err == nil && as >= asAnswer {
		value = compact(value)
	}
	return value, err
}

// streamJSON is stream for JSON.
func (h *Handler) streamJSON(r *http.Request, source *jsonstream.Reader, as use, to target) ([]byte, error) {
	source.Compact = as >= asAnswer
	value, err := h.stream(r, source, to)
	around := 0 // the levels of the body around the value
	if source.Members {
		around = 1
	}
	switch {
	case errors.Is(err, jsonstream.ErrInvalid):
		return nil, problem(engine.ErrBadPayload, "the body is %s", err)
	case err == nil && as == asOffer && source.Deepest()-around > engine.DepthLimit:
		return nil, problem(engine.ErrTooLarge, wording.OfferTooDeep, engine.DepthLimit)
	}
	return value, err
}

// stream returns the value in a source, or above large.Inspected its reference.
func (h *Handler) stream(r *http.Request, source io.Reader, to target) ([]byte, error) {
	p := passageOf(r)
	begin, err := p.readUpTo(source, large.Inspected)
	if err == nil {
		err = checkBytes(begin)
	}
	if err != nil || len(begin) <= large.Inspected {
		return begin, err
	}
	place, err := h.placeOf(r.Context(), to)
	if err != nil {
		return nil, err
	}
	reference, err := large.Write(r.Context(), place, io.MultiReader(bytes.NewReader(begin), source), p.payload)
	if errors.Is(err, large.ErrTooLarge) {
		err = p.refuse(p.valueTooLarge(fmt.Sprint("larger than ", p.payload)))
	}
	if err != nil {
		return nil, err
	}
	return reference.Encode(), nil
}

// checkBytes refuses the only bytes that could stand for another value.
func checkBytes(value []byte) error {
	if large.Is(value) {
		return problem(engine.ErrBadPayload, "the body begins with a text that Pawl reserves for its own records: encode the body, for example as a JSON string")
	}
	return nil
}

func (h *Handler) placeOf(ctx context.Context, to target) (large.Place, error) {
	s := h.rt.Session()
	if _, sharded := s.(engine.Sharded); !sharded {
		return s, nil
	}
	a, err := to(ctx)
	return engine.SessionOf(s, a), err
}

// storeApart returns the reference of a large value, for a request whose wait would else keep that value in memory.
func (h *Handler) storeApart(ctx context.Context, to engine.Actor, value []byte) ([]byte, error) {
	if len(value) < large.From || large.Is(value) {
		return value, nil
	}
	reference, err := large.Store(ctx, engine.SessionOf(h.rt.Session(), to), value)
	if err != nil {
		return nil, err
	}
	return reference.Encode(), nil
}
