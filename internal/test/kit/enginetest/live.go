package enginetest

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// beforeEntry separates the name of a map from that of its entry, in the key of Scene.Set.
const beforeEntry = "\x00"

// Append appends to the actor's log.
func (s *Scene) Append(v string) {
	h, _ := loghead.Parse([]byte(s.Get("log"))) // zero before the first entry
	s.Set("log"+beforeEntry+loghead.Key(h.Append(&overlay.Map{}, []byte(v))), v)
	s.Set("log", string(h.Encode()))
}

// shows begins an action that shows text and waits at the gate of that name.
func (s *Scene) shows(name, text string) *dispatch.Action {
	a, err := s.attempt.BeginAction(s.attempt, name, nil)
	if err != nil {
		s.Say("cannot begin %s: %v", name, err)
		return nil
	}
	a.Preview(a.Turn(), "log", text)
	s.Pass(text)
	return a
}

// follower reads the log of A/a.
type follower struct {
	w      *World
	f      *live.Follower
	unread []live.Update
	cursor string
}

func (n *Node) follow(cursor string) *follower {
	n.w.Helper()
	f, err := new(live.Hub).Follow(n.Worker, engine.Actor{Type: "A", ID: "a"}, "log", cursor)
	n.w.ends(err, nil)
	n.w.Cleanup(f.Close)
	return &follower{w: n.w, f: f}
}

// gets requires the next updates: "POSITION=VALUE", "TRY:TEXT", "reset" or "gap".
func (r *follower) gets(want string) {
	r.w.Helper()
	ctx, cancel := context.WithTimeout(r.w.ctx, patience)
	defer cancel()
	for one := range strings.FieldsSeq(want) {
		if len(r.unread) == 0 {
			var err error
			if r.unread, err = r.f.Next(ctx); err != nil {
				r.w.Fatalf("wait for %s: %v; heard: %s", one, err, r.w.Heard())
			}
		}
		u := r.unread[0]
		r.unread, r.cursor = r.unread[1:], u.Cursor
		texts := map[string]string{live.Entry: fmt.Sprintf("%d=%s", u.Position, u.Value), live.Preview: fmt.Sprintf("%d:%s", u.Attempt, u.Text)}
		if got := cmp.Or(texts[u.Kind], u.Kind); got != one {
			r.w.Fatalf("got the update %s, want %s of %q", got, one, want)
		}
	}
}

// replies makes A.reply show a text with the number of its attempt, and append it.
func (w *World) replies() {
	w.On("B.none", func(*Scene) dispatch.Result { return value("") })
	w.On("A.add", func(s *Scene) dispatch.Result { s.Append(s.arg); return value("") })
	w.On("A.reply", func(s *Scene) dispatch.Result {
		text := fmt.Sprint(s.arg, s.attempt.Number())
		if a := s.shows("reply", text); a != nil {
			defer a.Close()
			_ = a.End(&engine.Outcome{}) // a fenced attempt has no outcome either
			a.Preview(0, "log", "late")
		}
		s.Append(text)
		return value("")
	})
}

var lives = []test{
	{"a reader gets the preview, the entry, the reset, and then the next preview", func(w *World) {
		w.replies()
		n, r := w.Node("A"), w.Node("B").follow("")
		n.Tell("A/a", "reply", "a")
		n.Tell("A/a", "reply", "b")
		r.gets("1:a1")
		w.Open("a1")
		r.gets("1=a1 reset 1:b1")
		n.follow(r.cursor) // it never reads
		again := n.follow(r.cursor)
		w.Open("b1")
		r.gets("2=b1 reset")
		again.gets("2=b1 reset")
	}},
	{"the text of a failed component is reset before that of the next attempt", func(w *World) {
		w.replies()
		n, r := w.Node("A"), w.Node("B").follow("")
		n.Tell("A/a", "reply", "a")
		r.gets("1:a1")
		n.Kill()
		w.Node("A")
		r.gets("reset 1:a2")
		w.Open("a2")
		r.gets("1=a2 reset")
	}},
	{"a cursor outlasts a crash, and notices a purge", func(w *World) {
		w.replies()
		n := w.Node()
		r := n.follow("")
		n.Ask("A/a", "add", "x")
		n.Tell("A/a", "reply", "a")
		r.gets("1=x 1:a1")
		w.Crash()
		n = w.Node()
		r = n.follow(r.cursor)
		r.gets("reset 1:a2")
		w.Open("a2")
		r.gets("2=a2 reset")
		n.Ask("A/a", "add", "y")
		w.ends(n.Session().Operator().Purge(w.ctx, engine.Actor{Type: "A", ID: "a"}), nil)
		for _, v := range []string{"p", "q", "r"} {
			n.Ask("A/a", "add", v)
		}
		n.follow(r.cursor).gets("gap 1=p 2=q 3=r")
	}},
	{"a watch sees committed writes, also those of an operator", func(w *World) {
		w.On("A.set", func(s *Scene) dispatch.Result { s.Set("v", s.arg); return value("") })
		w.On("A.get", func(s *Scene) dispatch.Result { return value(s.Get("v")) })
		w.Reads("A.get")
		n, call := w.Node(), parse("A/a", "get", "")
		watcher, err := new(live.Hub).Watch(w.ctx, n.Worker, call, "")
		w.ends(err, nil)
		defer watcher.Close()
		ctx, cancel := context.WithTimeout(w.ctx, patience)
		defer cancel()
		sees := func(want string) {
			w.Helper()
			r, err := watcher.Next(ctx)
			w.ends(err, nil)
			w.gives(text(r.Outcome), want)
		}
		sees("")
		n.Ask("A/a", "set", "1")
		sees("1")
		n.Ask("A/a", "set", "1")
		w.ends(n.Session().Operator().Write(ctx, call.To, []engine.Write{{Key: engine.Key{Field: "v"}, Value: []byte("2")}}), nil)
		sees("2")
		w.ends(n.Session().Operator().Purge(ctx, call.To), nil)
		sees("")
	}},
}
