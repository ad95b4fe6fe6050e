package remote

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// largeCall returns a call with a short result, one that compresses well, and one that does not.
func largeCall() *wire.Call {
	noise := make([]byte, 4<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	g := &engine.Progress{Results: []engine.Result{{Name: "short", Outcome: engine.Outcome{Value: []byte("1")}}}}
	for _, value := range [][]byte{bytes.Repeat([]byte("text "), 10_000), noise} {
		g.Results = append(g.Results, engine.Result{Name: "large", Outcome: engine.Outcome{Value: value}, Compressed: compressed.Of(value, false)})
	}
	return &wire.Call{Op: wire.OpSend, By: engine.Attempt{ID: engine.ID{Hi: 1}}, Effects: &engine.Effects{Progress: g}}
}

// lastCall returns the last call in a session's queue as the agent gets it, and the size of its frame.
func lastCall(t *testing.T, s *session, a *agent) (*wire.Call, int) {
	t.Helper()
	out := s.out.stream
	out.largeForm = s.chooseLargeForm()
	m := out.queue[len(out.queue)-1]
	b, err := out.frame(nil, nil, &m)
	if err != nil {
		t.Fatal(err)
	}
	f, err := wire.Read(bytes.NewReader(b), len(b))
	if err != nil {
		t.Fatal(err)
	}
	c, err := a.taken.decode(f.Body)
	if err = errors.Join(err, a.completeLarge(c, f.Seq)); err != nil {
		t.Fatal(err)
	}
	return c, len(b)
}

type hosting struct {
	Dialer
	server *Server
}

func (h hosting) Server() *Server { return h.server }

// One unanswered call meets both kinds of servers, as in the handovers of a rolling deployment.
func TestLargeResultsTakeTheFormOfEachServer(t *testing.T) {
	for _, isPlainProgress := range []bool{true, false} {
		own, sent := &Server{id: 1}, largeCall()
		sent.Effects.Progress.Shielded = !isPlainProgress
		s := &session{c: &Client{dialer: hosting{server: own}}}
		s.out.stream = s.newStream(&wire.Welcome{})
		if _, _, err := s.call(sent); err != nil {
			t.Fatal(err)
		}
		for _, server := range []struct {
			name               string
			id                 uint64
			leastBytes, atMost int
		}{
			{"its own", 1, 0, 1 << 10},
			{"another", 2, 4 << 10, 6 << 10},
			{"its own again", 1, 0, 1 << 10},
		} {
			a := &agent{}
			own.mu.agents, s.server = map[uint64]*agent{0: a}, server.id
			s.out.restart(s.newStream(&wire.Welcome{}), nil, nil, nil)
			got, size := lastCall(t, s, a)
			if size < server.leastBytes || size > server.atMost {
				t.Errorf("%s gets %d bytes, want from %d to %d", server.name, size, server.leastBytes, server.atMost)
			}
			for i, want := range sent.Effects.Progress.Results {
				r := got.Effects.Progress.Results[i]
				if r.Name != want.Name || len(r.Outcome.Value) == 0 || !bytes.Equal(r.Outcome.Value, want.Outcome.Value) {
					t.Errorf("%s gets another result %d", server.name, i)
				}
				if i > 0 && !r.Compressed.IsOf(r.Outcome.Value) {
					t.Errorf("%s lacks the compressed form of the result %d", server.name, i)
				}
			}
		}
	}
}

func TestAReplacedValueIsNotSentWithTheFrameOfAnother(t *testing.T) {
	s, sent := &session{c: &Client{}}, largeCall()
	s.out.stream = s.newStream(&wire.Welcome{})
	r := &sent.Effects.Progress.Results[1]
	r.Outcome.Value = bytes.ToUpper(r.Outcome.Value)
	if _, _, err := s.call(sent); err != nil {
		t.Fatal(err)
	}
	if got, _ := lastCall(t, s, &agent{}); !bytes.Equal(got.Effects.Progress.Results[1].Outcome.Value, r.Outcome.Value) {
		t.Error("the server gets the earlier value")
	}
}

func TestMalformedLargeResults(t *testing.T) {
	frame := compressed.Of(make([]byte, mostLargeBytes/2+1), true).Frame
	for name, large := range map[string][]wire.LargeResult{
		"no such result":   {{Index: 3, Plain: []byte("1")}},
		"a negative index": {{Index: -1, Plain: []byte("1")}},
		"nothing is lent":  {{Index: 1}},
		"a damaged frame":  {{Index: 1, Frame: frame[:len(frame)-1]}},
		"too many bytes":   {{Index: 1, Frame: frame}, {Index: 2, Frame: frame}},
	} {
		c := largeCall()
		if c.Large = large; !errors.Is(new(agent).completeLarge(c, 1), wire.ErrMalformed) {
			t.Errorf("%s: the call is taken", name)
		}
	}
	if c := (&wire.Call{Effects: &engine.Effects{}, Large: []wire.LargeResult{{Plain: []byte("1")}}}); !errors.Is(new(agent).completeLarge(c, 1), wire.ErrMalformed) {
		t.Error("a call without progress is taken")
	}
}
