package jsonstream

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"regexp"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Stored reads values that may be stored apart (package large), one chunk at a time.
type Stored struct{ Place large.Place }

// Form says what a value is. Its zero value stands for one that is not JSON.
type Form struct {
	Size    int // without the marks of an SDK
	Deepest int
}

// FormOf reads a value up to its first byte that is not JSON.
func (s Stored) FormOf(ctx context.Context, value []byte) (Form, error) {
	x := &measure{Scanner: Scanner{AnyBytes: true}}
	switch err := large.Copy(ctx, x, s.Place, value); {
	case err != nil && !errors.Is(err, ErrInvalid):
		return Form{}, err
	case err != nil || x.End() != nil:
		return Form{}, nil //nolint:nilerr // the zero form says that it is not JSON
	case args.AreMarks(x.blanksBegin, x.blanks):
		return Form{large.Size(value) - x.blanks, x.deepest}, nil
	}
	return Form{large.Size(value), x.deepest}, nil
}

// measure scans a text, and describes the spaces and tabs at its end.
type measure struct {
	Scanner
	blanks      int
	blanksBegin []byte
}

func (m *measure) Write(p []byte) (int, error) {
	if _, _, err := m.Scan(p); err != nil {
		return 0, invalid{err}
	}
	blanks := p[len(bytes.TrimRight(p, " \t")):]
	if len(blanks) < len(p) {
		m.blanks, m.blanksBegin = 0, m.blanksBegin[:0]
	}
	const enough = 16 // for args.AreMarks
	m.blanks, m.blanksBegin = m.blanks+len(blanks), append(m.blanksBegin, blanks[:min(len(blanks), enough-len(m.blanksBegin))]...)
	return len(p), nil
}

// CopyJSON writes a value as view.JSON gives it, on one line.
func (s Stored) CopyJSON(ctx context.Context, w io.Writer, value []byte) error {
	form, err := s.FormOf(ctx, value)
	switch {
	case err != nil:
		return err
	case form.Size == 0 || form.Deepest > engine.DepthLimit:
		return between(w, `{"base64":"`, `"}`, func() error { return s.copyBase64(ctx, w, value) })
	}
	return large.Copy(ctx, &compacting{Scanner: Scanner{AnyBytes: true, Compact: true}, w: w}, s.Place, value)
}

type compacting struct {
	Scanner
	w    io.Writer
	room []byte
}

func (c *compacting) Write(p []byte) (int, error) {
	c.room = append(c.room[:0], p...)
	kept, n, err := c.Scan(c.room)
	if err == nil {
		_, err = c.w.Write(c.room[:kept])
	}
	return n, err
}

func (s Stored) copyBase64(ctx context.Context, w io.Writer, value []byte) error {
	encoder := base64.NewEncoder(base64.StdEncoding, w)
	if err := large.Copy(ctx, encoder, s.Place, value); err != nil {
		return err
	}
	return encoder.Close()
}

func between(w io.Writer, before, behind string, write func() error) error {
	_, err := io.WriteString(w, before)
	if err == nil {
		err = write()
	}
	if err == nil {
		_, err = io.WriteString(w, behind)
	}
	return err
}

// A value that the engine composes of others, such as the answers of a wait for many, has the reference of a part under the name
// "apart" in place of "value", or "input_apart" in place of "input".
var part = regexp.MustCompile(`"(input_)?apart":"(~[^"]+~)"`)

// HasParts reports whether a value is composed of others, some of which are stored apart.
func HasParts(value []byte) bool {
	return large.MayBeIn(value) && slices.ContainsFunc(part.FindAllSubmatch(value, -1), func(m [][]byte) bool { return large.Is(m[2]) })
}

// CopyParts writes a composed value with the JSON of its parts.
func (s Stored) CopyParts(ctx context.Context, w io.Writer, value []byte) error {
	return replace(w, value, part, func(m [][]byte) (bool, error) {
		name := `"value":`
		if m[1] != nil {
			name = `"input":`
		}
		if !large.Is(m[2]) {
			return false, nil
		}
		return true, between(w, name, "", func() error { return s.CopyJSON(ctx, w, m[2]) })
	})
}

// encodedBytes finds the []byte of a document that are long enough for a reference.
var encodedBytes = regexp.MustCompile(`"([A-Za-z0-9+/]{64}[A-Za-z0-9+/=]*)"`)

// CopyBytes writes a document whose []byte may be references or engine.EncodeAnswers, with the exact bytes of their values.
// It writes nothing if a chunk is gone.
func (s Stored) CopyBytes(ctx context.Context, w io.Writer, document []byte) error {
	decode := func(m [][]byte) []byte {
		value, _ := base64.StdEncoding.AppendDecode(nil, m[1]) // another text has no references
		return value
	}
	isStored := func(value []byte) bool { return large.Is(value) || HasParts(value) }
	for _, m := range encodedBytes.FindAllSubmatch(document, -1) {
		if value := decode(m); isStored(value) {
			if err := s.Keep(ctx, value); err != nil {
				return err
			}
		}
	}
	return replace(w, document, encodedBytes, func(m [][]byte) (bool, error) {
		value := decode(m)
		if !isStored(value) {
			return false, nil
		}
		return true, between(w, `"`, `"`, func() error { return s.copyAnswers(ctx, w, value) })
	})
}

// copyAnswers is copyBase64 for a value that may have parts.
func (s Stored) copyAnswers(ctx context.Context, w io.Writer, value []byte) error {
	if large.Is(value) {
		return s.copyBase64(ctx, w, value)
	}
	encoder := base64.NewEncoder(base64.StdEncoding, w)
	err := replace(encoder, value, part, func(m [][]byte) (bool, error) {
		if !large.Is(m[2]) {
			return false, nil
		}
		return true, between(encoder, `"base64":"`, `"`, func() error { return s.copyBase64(ctx, encoder, m[2]) })
	})
	return errors.Join(err, encoder.Close())
}

// Keep returns engine.ErrNotFound if a value or one of its parts is gone.
func (s Stored) Keep(ctx context.Context, value []byte) error {
	for r := range large.In(value) {
		if err := s.Place.KeepChunks(ctx, r.Chunks); err != nil {
			return err
		}
	}
	return nil
}

// replace writes a text, and lets write take the place of each match. If write declines, the match stays.
func replace(w io.Writer, text []byte, pattern *regexp.Regexp, write func(match [][]byte) (isWritten bool, _ error)) error {
	for at := pattern.FindIndex(text); at != nil; at = pattern.FindIndex(text) {
		match, isWritten := text[at[0]:at[1]], false
		_, err := w.Write(text[:at[0]])
		if err == nil {
			isWritten, err = write(pattern.FindSubmatch(match))
		}
		if err == nil && !isWritten {
			_, err = w.Write(match)
		}
		if text = text[at[1]:]; err != nil {
			return err
		}
	}
	_, err := w.Write(text)
	return err
}
