package local

import (
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
)

func TestOverridesAreInCheckpointsAndCopies(t *testing.T) {
	w, want := newTimed(t), engine.Override{AtOnce: 1, Rate: 2, Per: 3, Each: 4, Paused: true}
	if err := w.s.Operator().SetLimit(t.Context(), "bank", want); err != nil {
		t.Fatal(err)
	}
	w.reopen()
	copied := flow.New(w.e.done)
	for i, record := range w.export() {
		if err := copied.ReplayRecord(record, engine.Position(i+1)); err != nil {
			t.Fatal(err)
		}
	}
	if got := w.e.limits().Items; len(got) != 1 || got[0].Override != want || copied.Limits.Overrides["bank"] != want {
		t.Errorf("after a checkpoint %+v, in a copy %+v", got, copied.Limits.Overrides)
	}
}

func TestNewestCodeDeclaresLimit(t *testing.T) {
	w := newTimed(t)
	newer, _ := w.join("newer")
	use := func(s engine.Session, atOnce, want int) {
		t.Helper()
		s.Acquire(&engine.Permit{Limit: engine.Limit{Name: "l", AtOnce: atOnce}}, func(engine.Grant) {})
		if got := w.e.limits().Items[0].AtOnce; got != want {
			t.Errorf("%d at once, want %d", got, want)
		}
	}
	use(newer, 2, 2)
	use(w.s, 5, 2)
	if err := newer.Leave(t.Context()); err != nil {
		t.Fatal(err)
	}
	use(w.s, 5, 5)
}

func TestIdleLimitsAreForgotten(t *testing.T) {
	w := newTimed(t)
	for i := range 3 * limiter.KeptLimits {
		p := &engine.Permit{Limit: engine.Limit{Name: strconv.Itoa(i), AtOnce: 1}}
		if w.s.Acquire(p, nil); i > 0 {
			w.s.Free(p)
		}
	}
	if all := w.e.limits().Items; len(all) > limiter.KeptLimits || all[0].Running != 1 {
		t.Errorf("%d limits, the first is %+v", len(all), all[0])
	}
}
