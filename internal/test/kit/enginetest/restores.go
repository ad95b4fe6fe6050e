package enginetest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Archiver is a Harness whose engines do not implement engine.Archive themselves, such as the clients of a server.
type Archiver interface {
	// Archive returns the engine behind the one that was opened last.
	Archive() engine.Archive
}

func (w *World) archive() engine.Archive {
	if h, ok := w.h.(Archiver); ok {
		return h.Archive()
	}
	a, ok := w.eng.(engine.Archive)
	if !ok {
		w.Skip("the engine has no backups")
	}
	return a
}

// afterLongJournal starts a worker and writes 2.4 MB of records that a backup does not need. As in production,
// the journal of a restore then does not reach the positions of the following records.
func (w *World) afterLongJournal() *Node {
	w.On("Filler.fill", func(s *Scene) dispatch.Result {
		for i := range 30 {
			s.Set("text", strconv.Itoa(i)+strings.Repeat("x", 8000))
			s.Sync()
		}
		s.Set("text", "")
		return value("")
	})
	n := w.Node()
	for range 10 {
		n.Ask("Filler/f", "fill", "")
	}
	return n
}

// restore continues with a backup in a new engine, which has no trace, and returns a worker of that engine.
func (w *World) restore(n *Node) *Node {
	w.Helper()
	var records [][]byte
	w.ends(w.archive().Export(w.ctx, func(b []byte) error {
		records = append(records, slices.Clone(b))
		return nil
	}), nil)
	old := n.Session().Last()
	w.h, w.options.Trace = w.newHarness(w.T), nil
	w.eng = w.h.Open(w.T, w.options)
	w.ends(w.archive().Import(w.ctx, func(yield func([]byte, error) bool) {
		for i := 0; i < len(records) && yield(records[i], nil); i++ {
		}
	}), nil)
	w.Crash()
	if n = w.Node(); n.Session().Last() >= old {
		w.Fatalf("the old journal ended at %v, which is not ahead of the new one at %v", old, n.Session().Last())
	}
	return n
}

// listInPages returns the ids of the actors of type A in the list of invocations, which it reads in pages of one entry.
func (n *Node) listInPages() (ids string) {
	q := engine.Query{Type: "A", Limit: 1}
	for more := true; more && len(ids) < 10; {
		more = false
		for in, err := range n.Session().Operator().Invocations(n.w.ctx, q) {
			if err != nil {
				n.w.Fatal(err)
			}
			ids, q.Behind, more = ids+in.Request.Actor.ID, in.Cursor, true
		}
	}
	return ids
}

var restores = []test{
	{"a run that has called, asked and slept goes on", func(w *World) {
		w.On("B.say", echo)
		w.On(flow, func(s *Scene) dispatch.Result {
			got := s.Act("mail", s.says("mailed")) + s.Call("B/b", "say", "called") + " "
			q, err := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
			got += s.await(true, err, q)
			return value(got + s.sleep("nap"))
		})
		n := w.afterLongJournal()
		id := n.Tell("A/a", engine.WorkflowMethod, "")
		n.Offer("1", "")
		w.suspended(n, id, "(nap)")
		n = w.restore(n)
		tellsStory := func() {
			_, err := n.Session().Operator().Report(w.ctx, engine.Inquiry{Subject: engine.SubjectStory, Invocation: id})
			w.ends(err, nil)
		}
		tellsStory()
		w.tryNow(n, id)
		w.gives(n.Ask("A/a", engine.WorkflowMethod, ""), "mailedcalled q=1 nap= ")
		tellsStory()
		w.Expect("mailed", "called")
	}},
	{"restored work on disk is listed behind new work", func(w *World) {
		w.On(flow, func(s *Scene) dispatch.Result { return value(s.sleep("nap")) })
		n := w.afterLongJournal()
		for _, run := range []string{"A/1", "A/2", "A/3", "A/4"} {
			if run == "A/3" {
				n = w.restore(n)
			}
			w.suspended(n, n.Tell(run, engine.WorkflowMethod, ""), "(nap)")
		}
		w.gives(n.listInPages(), "4321")
	}},
}
