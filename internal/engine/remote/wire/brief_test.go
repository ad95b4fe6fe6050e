package wire_test

import (
	"bytes"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

func TestBriefMessagesAreWrittenAsTheFullOnes(t *testing.T) {
	d := engine.Delivery{Request: &engine.Request{Method: "m"}, At: 7, Token: 3}
	r := engine.Response{ID: engine.ID{Lo: 1}, Outcome: &engine.Outcome{Value: []byte("v")}, At: 8}
	for brief, full := range map[any]any{
		&wire.Delivered{Delivery: d, Early: true}: &wire.Event{Op: wire.EventDeliver, Delivery: &d, On: true},
		&wire.Responded{Response: r}:              &wire.Event{Op: wire.EventRespond, Response: &r},
		&wire.Recorded{N: 2, At: 9}:               &wire.Reply{N: 2, At: 9},
	} {
		f := wire.Frame{Kind: wire.KindEvent, Seq: 1}
		got, size, err := wire.AppendMessage([]byte("before"), f, brief, wire.BodyLimit)
		f.Body, _ = wire.Encode(full)
		if want := wire.Append([]byte("before"), f); err != nil || size != len(f.Body) || !bytes.Equal(got, want) {
			t.Errorf("%T: %x (%d, %v), want %x", brief, got, size, err, want)
		}
	}
}
