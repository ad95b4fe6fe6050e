package jsonstream_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/jsonstream"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// chunks is a large.Place in memory.
type chunks struct{ sync.Map }

func (c *chunks) PutChunk(_ context.Context, id large.ID, frame []byte) error {
	c.Store(id, frame)
	return nil
}

func (c *chunks) Chunk(_ context.Context, id large.ID) ([]byte, error) {
	if frame, ok := c.Load(id); ok {
		return frame.([]byte), nil
	}
	return nil, engine.ErrNotFound
}

func (c *chunks) KeepChunks(ctx context.Context, ids []large.ID) error {
	_, err := c.Chunk(ctx, ids[0])
	return err
}

func store(t *testing.T, s jsonstream.Stored, value string) []byte {
	r, err := large.Store(t.Context(), s.Place, []byte(value))
	if err != nil {
		t.Fatal(err)
	}
	return r.Encode()
}

func TestMarksMayCrossChunks(t *testing.T) {
	s := jsonstream.Stored{Place: &chunks{}}
	for _, size := range []int{large.ChunkBytes - 20, large.ChunkBytes - 3, large.ChunkBytes} {
		text := `"` + strings.Repeat(" ", size-2) + `"`
		for value, want := range map[string]int{string(args.WithMarks([]byte(text), "Date")): size, text + "  ": size + 2, text + "x": 0} {
			if form, err := s.FormOf(t.Context(), store(t, s, value)); err != nil || form.Size != want {
				t.Errorf("%d of %d bytes are JSON, want %d: %v", form.Size, len(value), want, err)
			}
		}
	}
}

func TestCopyParts(t *testing.T) {
	s := jsonstream.Stored{Place: &chunks{}}
	composed := []byte(`{"input_apart":"` + string(store(t, s, "[1,\n 2]")) + `","events":[{"apart":"` + string(store(t, s, "raw")) + `"},{"apart":"~mine~"}]}`)
	var out bytes.Buffer
	err := s.CopyParts(t.Context(), &out, composed)
	if want := `{"input":[1,2],"events":[{"value":{"base64":"cmF3"}},{"apart":"~mine~"}]}`; err != nil || out.String() != want || !jsonstream.HasParts(composed) {
		t.Errorf("%s, %v", &out, err)
	}
	if err := (jsonstream.Stored{Place: &chunks{}}).Keep(t.Context(), composed); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("parts that are gone: %v", err)
	}
}
