package local

import (
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An attempt is lost before it has recorded anything, and the method then fails. Pawl cannot say what an opaque method has done.
func TestAnOpaqueMethodIsNeverPartlyDone(t *testing.T) {
	for name, c := range map[string]struct{ opaque, hasHost, isReported bool }{
		"with a host":            {false, true, true},
		"opaque, with a host":    {true, true, false},
		"opaque, without a host": {true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "durability=process")
			join := func() (engine.Session, *probe) {
				p := newProbe()
				s, err := w.h.Join(bg, engine.Worker{Name: "worker", Types: []engine.Type{{Name: "A", Opaque: c.opaque, ActionsOnly: true}}}, p)
				w.succeeds(err)
				return s, p
			}
			s, p := join()
			r := tell(s, "A", "1")
			w.send(s, engine.Attempt{}, r)
			p.delivery(t, r.ID, 1)
			w.crash()
			if c.hasHost {
				s, _ = join()
				w.succeeds(s.Leave(bg))
			}
			w.succeeds(operator{e: w.e}.Cancel(bg, r.ID, "", false))
			isReport := func(in engine.Info) bool { return in.Request.IsReport() }
			if got := slices.ContainsFunc(w.paged(engine.Query{}), isReport); got != c.isReported {
				t.Errorf("the method is reported: %v", got)
			}
		})
	}
}
