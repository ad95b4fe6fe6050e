package enginetest

import (
	"math/rand/v2"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// document returns a JSON string of some size, whose chunks differ and shrink to about a half.
func document(seed uint64, size int) string {
	b, random := make([]byte, size), rand.New(rand.NewPCG(seed, 0))
	for i := range b {
		b[i] = 'a' + byte(random.UintN(16))
	}
	b[0], b[size-1] = '"', '"'
	return string(b)
}

// summary stands for a large value in a comparison and its message.
func summary(value string) string {
	return strconv.Itoa(len(value)) + ":" + large.IDOf([]byte(value)).String() + " "
}

// keepsLargeValues suspends a run with a large input, result and event, and requires that it finds them again after a change of engines.
func (w *World) keepsLargeValues(n *Node, change func(*Node) *Node) {
	input, result, event := document(1, large.From), document(2, large.ChunkBytes+1), document(3, large.From)
	w.On(flow, func(s *Scene) dispatch.Result {
		got := summary(s.Arg()) + summary(s.Act("read", func() string { s.Say("read"); return result }))
		q, err := s.attempt.Ask(s.attempt, "q", nil, []byte(`""`), 0)
		got += summary(s.await(true, err, q))
		return value(got + s.sleep("nap"))
	})
	n = w.restart(n)
	id := n.Tell("A/a", engine.WorkflowMethod, input)
	n.Offer("["+event+"]", "") // it is not of the type that the run waits for
	n.Offer(event, "")
	w.suspended(n, id, "(nap)")
	n = change(n)
	w.tryNow(n, id)
	w.gives(n.Ask("A/a", engine.WorkflowMethod, input), summary(input)+summary(result)+summary("q="+event+" ")+"nap= ")
	w.Expect("read")
}

var largeValues = []test{
	{"they outlast a crash", func(w *World) { w.keepsLargeValues(w.Node(), w.restart) }},
	{"they are in a backup", func(w *World) { w.keepsLargeValues(w.afterLongJournal(), w.restore) }},
	{"a record with a chunk that the engine lacks is refused", func(w *World) {
		s := w.Node().Session()
		tell := &engine.Request{Frame: engine.Frame{ID: s.NewID(), Actor: engine.Actor{Type: "A", ID: "a"}}, Step: 1, Method: "m", Payload: large.Describe([]byte("1")).Encode()}
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell}})
		w.ends(err, engine.ErrNotFound)
	}},
}
