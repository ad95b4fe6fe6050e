package methods

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A method stays known as read-only while no worker hosts its type, until a worker reports otherwise.
func TestWorkersThatAreAwayAreRemembered(t *testing.T) {
	host := func(out bool) *engine.Type {
		return &engine.Type{Name: "Stock", Methods: []engine.Method{{Name: "Out", ReadOnly: out}, {Name: "Take"}}}
	}
	var out, take bool
	for i, c := range []struct {
		hosts []*engine.Type
		want  bool
	}{{nil, false}, {[]*engine.Type{host(true)}, true}, {nil, true}, {[]*engine.Type{host(false), host(true)}, true}, {[]*engine.Type{host(false)}, false}} {
		out, take = readOnlyAt(c.hosts, "Out", out), readOnlyAt(c.hosts, "Take", take)
		if out != c.want || take {
			t.Errorf("step %d: Out is read-only: %v, want %v; Take: %v", i, out, c.want, take)
		}
	}
}
