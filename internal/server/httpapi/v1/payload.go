package v1

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"strconv"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/jsonstream"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// payload answers with an opaque value that is in memory.
func payload(w http.ResponseWriter, b []byte) error {
	if len(b) == 0 {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	contentType := "application/octet-stream"
	if json.Valid(b) {
		contentType = "application/json"
		b, _ = args.CutMarks(b)
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(b)))
	w.WriteHeader(http.StatusOK)
	send(w, b)
	return nil
}

// whole answers with a value that may be stored apart. It reads one of several chunks twice, since the headers depend on all its bytes.
func (h *Handler) whole(w http.ResponseWriter, r *http.Request, value []byte) error {
	if !large.Is(value) {
		return payload(w, value)
	}
	ctx, size, stored := r.Context(), large.Size(value), h.stored()
	if err := enterToSend(r, size); err != nil {
		return err
	}
	if size <= large.ChunkBytes {
		b, err := large.Fetch(ctx, stored.Place, value)
		if err != nil {
			return unreadable(err)
		}
		return payload(w, b)
	}
	form, err := stored.FormOf(ctx, value)
	if err != nil {
		return unreadable(err)
	}
	contentType := "application/json"
	if form.Size == 0 {
		contentType = "application/octet-stream"
	}
	return h.copy(w, r, contentType, cmp.Or(form.Size, size), func(out io.Writer) error { return large.Copy(ctx, out, stored.Place, value) })
}

// wholeWithParts is whole for a value that the engine may have composed of others.
func (h *Handler) wholeWithParts(w http.ResponseWriter, r *http.Request, value []byte) error {
	if !jsonstream.HasParts(value) {
		return h.whole(w, r, value)
	}
	if err := enterToSend(r, large.Limit); err != nil {
		return err
	}
	if err := h.stored().Keep(r.Context(), value); err != nil {
		return unreadable(err)
	}
	return h.copy(w, r, "application/json", -1, func(out io.Writer) error { return h.stored().CopyParts(r.Context(), out, value) })
}

func (h *Handler) stored() jsonstream.Stored { return jsonstream.Stored{Place: h.rt.Session()} }

// enterToSend waits for the memory in which a value of a size is read: one chunk and its frame.
func enterToSend(r *http.Request, size int) error {
	p := passageOf(r)
	patient(p.w)
	if size > large.Inspected {
		return p.enter(p.streams, 2*large.ChunkBytes)
	}
	return p.enter(p.values, 2*min(size, large.ChunkBytes))
}

// copy answers with the first size bytes that write gives, or all for -1. If write fails midway, the body stays shorter than its
// Content-Length, or is incomplete JSON.
func (h *Handler) copy(w http.ResponseWriter, r *http.Request, contentType string, size int, write func(io.Writer) error) error {
	out := &paced{w: w, left: math.MaxInt}
	if w.Header().Set("Content-Type", contentType); size >= 0 {
		out.left = size
		w.Header().Set("Content-Length", strconv.Itoa(size))
	}
	if r.Method == http.MethodHead {
		return nil
	}
	switch err := write(out); {
	case err != nil && !out.hasBegun:
		return unreadable(err)
	case err != nil && !errors.Is(err, errNotRead) && r.Context().Err() == nil:
		h.cfg.Logger.Warn("a response with a large value broke off", "path", r.URL.EscapedPath(), "error", err)
	}
	return nil
}

// unreadable returns the problem for an error in reading a value that is stored apart.
func unreadable(err error) error {
	switch {
	case errors.Is(err, large.ErrDamaged):
		return problem(engine.ErrBadState, "%s: restore the data from a backup", err)
	case errors.Is(err, engine.ErrNotFound):
		return noLongerKept()
	}
	return err
}

func noLongerKept() error {
	p := problem(engine.ErrNotFound, "the value is no longer kept: the history has only its size and its beginning")
	p.Status = http.StatusGone
	return p
}
