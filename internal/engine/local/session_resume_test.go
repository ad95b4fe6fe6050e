package local

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// joinLasting joins as a host of A, and returns the claim by which the session resumes.
func (w *world) joinLasting(name string, home bool) (engine.Lasting, engine.Claim) {
	w.t.Helper()
	c := engine.Claim{Secret: []byte(name), Home: home}
	c.Name, c.Types = name, []engine.Type{{Name: "A"}}
	s, err := w.e.JoinLasting(bg, c, newProbe())
	if err != nil {
		w.t.Fatal(err)
	}
	c.Session, c.Epoch, c.Heard = s.Number(), s.Epoch(), s.Last()
	return s, c
}

// resume resumes a session. The engine must wait for no other.
func (w *world) resume(c engine.Claim, h engine.Handler, actors ...engine.ListedActor) engine.Lasting {
	w.t.Helper()
	w.e.Gather(time.Hour)
	s, err := w.e.Resume(bg, c, h)
	if err == nil {
		err = s.List(bg, actors)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

func TestResumeIsRefused(t *testing.T) {
	for name, change := range map[string]func(*engine.Claim){
		"another secret":   func(c *engine.Claim) { c.Secret = []byte("guess") },
		"another session":  func(c *engine.Claim) { c.Session++ },
		"of a later epoch": func(c *engine.Claim) { c.Epoch += 2 },
		"a lost record":    func(c *engine.Claim) { c.Heard++ }, // a later epoch has used its position
		"a lost outcome":   func(c *engine.Claim) { c.Recorded = 1 },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "durability=process")
			_, c := w.joinLasting("c", false)
			w.crash()
			w.reopen()
			wrong := c
			change(&wrong)
			if _, err := w.e.Resume(bg, wrong, newProbe()); !errors.Is(err, engine.ErrFenced) {
				t.Errorf("got %v", err)
			}
			if _, err := w.e.Resume(bg, c, newProbe()); err != nil {
				t.Errorf("the right claim: %v", err)
			}
		})
	}
}

func TestListingIsTooLate(t *testing.T) {
	w := newWorld(t, "durability=process")
	_, c := w.joinLasting("c", false)
	w.crash()
	s, err := w.e.Resume(bg, c, newProbe())
	if err != nil {
		t.Fatal(err)
	}
	w.e.Gather(0)
	<-s.Fenced()
	if err := s.List(bg, nil); !errors.Is(err, engine.ErrFenced) {
		t.Errorf("got %v", err)
	}
}

// TestHomeIsNotAwaited: another process does not wait for a session of the last engine's
// process, whether it has joined or resumed there.
func TestHomeIsNotAwaited(t *testing.T) {
	defer func(own uint64) { process = own }(process)
	w := newWorld(t, "durability=process")
	w.joinLasting("home", true)
	_, c := w.joinLasting("other", false)
	awaits := func(want int) {
		t.Helper()
		got := 0
		if w.crash(); w.e.gathering != nil {
			got = len(w.e.gathering.awaited)
		}
		if got != want {
			t.Fatalf("the engine waits for %d sessions, want %d", got, want)
		}
	}
	awaits(2)
	process += 2
	awaits(1)
	c.Home = true
	w.resume(c, newProbe())
	process += 2
	awaits(0)
}

// TestSettledCallsAreDropped: the numbers on record are those that may come again.
func TestSettledCallsAreDropped(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, c := w.joinLasting("c", false)
	for _, n := range []uint64{4, 5, 9, 7, 10} {
		w.send(s.Numbered(n, n-3), engine.Attempt{}, tell(s, "B", "b"))
	}
	w.crash()
	w.reopen()
	s = w.resume(c, newProbe())
	for n := range uint64(12) {
		if want := slices.Contains([]uint64{7, 9, 10}, n); s.Recorded(n) != want {
			t.Errorf("call %d is recorded: %v", n, !want)
		}
	}
}

// forgetFirst is a handler that fails the test if Forget follows a delivery.
type forgetFirst struct {
	*probe
	t *testing.T
}

func (h forgetFirst) Forget(a engine.Actor) {
	if h.probe.Forget(a); len(h.delivered()) > 0 {
		h.t.Errorf("%v is forgotten after a delivery", a)
	}
}

// TestEditsPrecedeAllDeliveries: a delivery raises the newest record that the worker has
// heard of. If this engine died before an older edit were told, the next would not tell it.
func TestEditsPrecedeAllDeliveries(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, c := w.joinLasting("c", false)
	r, edited := tell(s, "A", "busy"), engine.Actor{Type: "A", ID: "edited"}
	if err := s.Operator().Write(bg, edited, []engine.Write{put("n", "1")}); err != nil {
		t.Fatal(err)
	}
	w.send(s, engine.Attempt{}, r)
	w.crash()
	h := forgetFirst{newProbe(), t}
	w.resume(c, h, engine.ListedActor{Actor: r.Actor}, engine.ListedActor{Actor: edited})
	if !slices.Equal(h.forgotten, []engine.Actor{edited}) || len(h.delivered()) != 1 {
		t.Errorf("forgotten: %v, delivered: %v", h.forgotten, h.delivered())
	}
}
