package wire_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// fullCall is a call with most of what one can hold.
func fullCall() *wire.Call {
	root := &engine.Frame{ID: engine.ID{Hi: 1, Lo: 1}, Actor: engine.Actor{Type: "A", ID: "\xff/\x00"}}
	r := &engine.Request{
		Frame: engine.Frame{ID: engine.ID{Hi: 1 << 63, Lo: 9}, Actor: engine.Actor{Type: "B", ID: ""}, Caller: root, Depth: 1},
		Step:  2, Kind: engine.KindNested, Method: "m", Payload: []byte{}, Once: true, InPlace: true,
		Created: time.Unix(5, 123456789).UTC(),
	}
	return &wire.Call{
		N: 7, Op: wire.OpFinish, By: engine.Attempt{ID: r.ID, Step: 2, N: 3},
		Effects: &engine.Effects{
			Writes:    []engine.Write{{Key: engine.Key{Field: "c", Entry: "e", InMap: true}, Value: []byte("v")}, {Op: engine.Clear, Key: engine.Key{Field: "d"}}},
			Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{Actor: root.Actor, Name: "n", Every: time.Minute}, Remove: true}},
			Requests:  []*engine.Request{r},
		},
		Outcome: &engine.Outcome{Tail: r},
		Failure: &engine.Failure{Code: "x", Causes: []*engine.Failure{{Message: "y"}}},
	}
}

func TestMessagesComeBackAsTheyWere(t *testing.T) {
	call := fullCall()
	b, err := wire.Encode(call)
	if err != nil {
		t.Fatal(err)
	}
	got := &wire.Call{}
	if err := wire.Decode(b, got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(call, got); diff != "" {
		t.Error(diff)
	}
}

func TestDeepChainsOfCallers(t *testing.T) {
	f := &engine.Frame{}
	for range 1000 { // the dispatcher's limit of nested calls
		f = &engine.Frame{Caller: f}
	}
	b, err := wire.Encode(&wire.Call{Request: &engine.Request{Frame: *f}})
	if err != nil {
		t.Fatal(err)
	}
	if err := wire.Decode(b, &wire.Call{}); err != nil {
		t.Error(err)
	}
}

func TestErrorsKeepTheirCode(t *testing.T) {
	err := (&engine.Error{Code: engine.ErrParked, Actor: "A/a", Err: errors.New("why")})
	got := wire.ErrorOf(err).Err()
	if !errors.Is(got, engine.ErrParked) || got.Error() != err.Error() {
		t.Errorf("%v came back as %v", err, got)
	}
	if wire.ErrorOf(nil).Err() != nil {
		t.Error("no error came back as one")
	}
}

func TestFrameLimits(t *testing.T) {
	b := wire.Append(nil, wire.Frame{Kind: wire.KindWelcome, Body: make([]byte, 100)})
	if _, err := wire.Read(bytes.NewReader(b), 99); !errors.Is(err, wire.ErrMalformed) {
		t.Errorf("over the limit: %v", err)
	}
	if _, err := wire.Read(bytes.NewReader(b[:50]), 100); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("half a frame: %v", err)
	}
	b = wire.Append(nil, wire.Frame{Kind: wire.KindCall})
	if _, err := wire.Read(bytes.NewReader(b), 100); !errors.Is(err, wire.ErrMalformed) {
		t.Errorf("a call without a number: %v", err)
	}
}

// session is what a worker and its server say to each other, in short.
func session(f *testing.F) []wire.Frame {
	call := fullCall()
	r := call.Effects.Requests[0]
	frames := []wire.Frame{{Kind: wire.KindBeat, Ack: 9}, {Kind: wire.KindAnswers, Seq: 10, Body: []byte{1, 2}}}
	for seq, m := range []struct {
		kind wire.Kind
		body any
	}{
		{wire.KindWelcome, &wire.Welcome{Session: 3, Secret: []byte("0123456789abcdef"), Heartbeat: 3e9, Server: 1 << 60, Origin: 7}},
		{wire.KindRefusal, &wire.Refusal{Error: *wire.ErrorOf(engine.ErrUnavailable), Later: true}},
		{wire.KindFenced, &wire.Fenced{Away: true}},
		{wire.KindCall, call},
		{wire.KindPost, &wire.Call{Op: wire.OpFinish, By: call.By, Outcome: &engine.Outcome{Value: []byte("1")}}},
		{wire.KindReply, &wire.Reply{N: 7, At: 1 << 32, Fields: []engine.Field{{}}, Infos: []engine.Info{{}}, Outcome: call.Outcome}},
		{wire.KindEvent, &wire.Event{Op: wire.EventDeliver, Delivery: &engine.Delivery{Request: r, Lost: 1}}},
		{wire.KindEvent, &wire.Event{Op: wire.EventRespond, Response: &engine.Response{ID: r.ID, Outcome: &engine.Outcome{Failure: call.Failure}}}},
		{wire.KindTrace, &wire.Trace{Events: []trace.Event{{}}}},
	} {
		b, err := wire.Encode(m.body)
		if err != nil {
			f.Fatal(err)
		}
		fr := wire.Frame{Kind: m.kind, Body: b}
		if m.kind >= wire.KindCall {
			fr.Seq, fr.Ack = uint64(seq), 2
		}
		frames = append(frames, fr)
	}
	return frames
}

func FuzzRead(f *testing.F) {
	for _, fr := range session(f) {
		f.Add(wire.Append(nil, fr))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := wire.Read(bytes.NewReader(b), 1<<16)
		if err == nil && !bytes.HasPrefix(b, wire.Append(nil, got)) {
			t.Errorf("%v is not how %x begins", got, b)
		}
		r := bufio.NewReader(bytes.NewReader(b))
		r.Peek(1)
		if next, nextErr := new(wire.Borrower).Next(r, 1<<16); (err == nil) != (nextErr == nil) || !bytes.Equal(wire.Append(nil, next), wire.Append(nil, got)) {
			t.Errorf("Next returns %v, %v; Read %v, %v", next, nextErr, got, err)
		}
	})
}

func FuzzDecode(f *testing.F) {
	hello, err := wire.Encode(&wire.Hello{App: "shop", Member: engine.Worker{Name: "c", Types: []engine.Type{{Name: "A"}}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(hello)
	for _, fr := range session(f) {
		f.Add(fr.Body)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, message := range []any{&wire.Hello{}, &wire.Welcome{}, &wire.Call{}, &wire.Reply{}, &wire.Event{}, &wire.Trace{}, &wire.Listing{}} {
			if err := wire.Decode(b, message); err != nil && !errors.Is(err, wire.ErrMalformed) {
				t.Errorf("%T: %v", message, err)
			}
		}
	})
}
