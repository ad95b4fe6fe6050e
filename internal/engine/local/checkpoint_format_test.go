package local

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

func TestNewerDataAreRefused(t *testing.T) {
	next := flow.Writer{Format: uint64(Format) + 1, Release: "v9.0.0"}
	refused := func(t *testing.T, err error, by string) {
		t.Helper()
		want := fmt.Sprintf("%s wrote format %d, and Pawl %s reads up to format %d", by, Format+1, flow.ThisWriter.Release, Format)
		if !errors.Is(err, flow.ErrNewer) || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	staysClosed := func(t *testing.T, w *world, by string) {
		t.Helper()
		w.e.stop() // without a checkpoint
		w.e.letGo()
		running.Lock()
		delete(running.engines, w.e.set.dir)
		running.Unlock()
		for range 2 { // the first attempt must not put the data aside
			_, err := engine.Open(t.Context(), w.url, w.opts)
			refused(t, err, by)
		}
	}
	t.Run("a record", func(t *testing.T) {
		w := newWorld(t, "durability=process")
		w.e.mu.Lock()
		w.e.append(&record.Encoder{Buf: record.PutString(nil, protowire.Number(next.Format), "x")})
		w.e.mu.Unlock()
		staysClosed(t, w, "later release")
	})
	t.Run("an op format", func(t *testing.T) {
		w := newWorld(t, "durability=process")
		w.e.mu.Lock()
		w.e.append(&record.Encoder{Buf: record.PutBytes(nil, record.OpFormat, next.Encode())})
		w.e.mu.Unlock()
		staysClosed(t, w, next.Release)
	})
	t.Run("a checkpoint", func(t *testing.T) {
		w := newWorld(t, "durability=process")
		w.e.mu.Lock()
		marker := replaceWriter(t, w.e.mu.flow.EncodeMarker(), flow.MarkerWriter, next)
		w.e.mu.Unlock()
		if err := errors.Join(w.e.st.DB.Set([]byte{keys.Flow, flow.RowMarker}, marker, pebble.NoSync), w.e.st.DB.Flush()); err != nil {
			t.Fatal(err)
		}
		staysClosed(t, w, next.Release)
	})
	t.Run("a backup", func(t *testing.T) {
		records, w := newWorld(t, "durability=process").export(), newWorld(t, "durability=process")
		begin := record.Decoder{Rest: records[0]}
		begin.Next()
		newer := record.PutBytes(nil, record.OpImported, replaceWriter(t, begin.Body, 2, next))
		refused(t, w.e.Import(t.Context(), listed([][]byte{newer})), next.Release)
		w.reopen()
		if err := w.e.Import(t.Context(), listed(records)); err != nil {
			t.Errorf("the engine takes no other copy: %v", err)
		}
	})
}

// replaceWriter returns a message as another build would have written it.
func replaceWriter(t *testing.T, message []byte, field protowire.Number, by flow.Writer) []byte {
	t.Helper()
	before, after, found := strings.Cut(string(message), string(record.PutBytes(nil, field, flow.ThisWriter.Encode())))
	if !found {
		t.Fatalf("%x does not name its build", message)
	}
	return append(record.PutBytes([]byte(before), field, by.Encode()), after...)
}
