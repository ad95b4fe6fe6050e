package remote

import (
	"bytes"
	"crypto/rand"
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// callWithResults returns a call with a short result, one that compresses well, and one that does not.
func callWithResults() *wire.Call {
	noise := make([]byte, 2000)
	_, _ = rand.Read(noise)
	g := &engine.Progress{Results: []engine.Result{{Name: "short", Outcome: engine.Outcome{Value: []byte("1")}}}}
	for _, value := range [][]byte{bytes.Repeat([]byte("page "), 4000), noise} {
		g.Results = append(g.Results, engine.Result{Name: "long", Outcome: engine.Outcome{Value: value}, Compressed: compressed.Of(value, false)})
	}
	return &wire.Call{Op: wire.OpSend, Effects: &engine.Effects{Progress: g}}
}

// carried returns the results that a server gets from a call, and the size of that call.
func carried(t *testing.T, s *session, sent *wire.Call) ([]engine.Result, int) {
	t.Helper()
	body, err := s.encodeCall(sent, 0)
	if err != nil {
		t.Fatal(err)
	}
	c, err := new(received).decode(body)
	if err = errors.Join(err, takeFrames(c)); err != nil {
		t.Fatal(err)
	}
	return c.Effects.Progress.Results, len(body)
}

type hosting struct {
	Dialer
	server *Server
}

func (h hosting) Server() *Server { return h.server }

func TestOnlyAnotherProcessDecompresses(t *testing.T) {
	t.Parallel()
	sent, s := callWithResults(), &session{c: &Client{dialer: hosting{server: &Server{id: 1}}}}
	for server, isOwn := range map[uint64]bool{1: true, 2: false} {
		s.server = server
		s.noteHome()
		got, size := carried(t, s, sent)
		for i, want := range sent.Effects.Progress.Results {
			if r := got[i]; !bytes.Equal(r.Outcome.Value, want.Outcome.Value) || i > 0 && !(r.Compressed.IsOf(r.Outcome.Value) && bytes.Equal(r.Compressed.Frame, want.Compressed.Frame)) {
				t.Errorf("server %d: result %d has another value or frame", server, i)
			}
		}
		if hasValues := size > 20_000; hasValues != isOwn {
			t.Errorf("server %d gets %d bytes", server, size)
		}
	}
}

func TestAReplacedValueIsNotSentWithTheFrameOfAnother(t *testing.T) {
	t.Parallel()
	sent := callWithResults()
	sent.Effects.Progress.Results[1].Outcome.Value = []byte("other")
	if got, _ := carried(t, new(session), sent); string(got[1].Outcome.Value) != "other" || got[1].Compressed != nil {
		t.Errorf("the server gets %.20q", got[1].Outcome.Value)
	}
}

func TestMalformedFrames(t *testing.T) {
	t.Parallel()
	half := compressed.Frame(make([]byte, wire.BodyLimit/2+1))
	for name, frames := range map[string][]wire.ResultFrame{
		"no such result": {{Index: 3, Frame: half}},
		"negative":       {{Index: -1, Frame: half}},
		"no value":       {{}},
		"damaged":        {{Frame: half[:len(half)-1]}},
		"too large":      {{Frame: half}, {Index: 1, Frame: half}},
	} {
		c := &wire.Call{Effects: &engine.Effects{Progress: &engine.Progress{Results: make([]engine.Result, 3)}}, Frames: frames}
		if err := takeFrames(c); !errors.Is(err, wire.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if c := (&wire.Call{Effects: &engine.Effects{}, Frames: []wire.ResultFrame{{}}}); !errors.Is(takeFrames(c), wire.ErrMalformed) {
		t.Error("a frame without progress is taken")
	}
}
