package dispatch

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestRunQueueServesMethodsInTurn(t *testing.T) {
	t.Parallel()
	var b runQueue
	var extras []*entry
	for _, method := range "aaaaabbbcc" {
		if e := (&entry{actor: &actor{}, d: engine.Delivery{Request: &engine.Request{Method: string(method)}}}); b.add(e) {
			extras = append(extras, e)
		}
	}
	order := b.endExtra(extras[2].actor).d.Request.Method + " "
	for b.size > 0 {
		order += b.next().d.Request.Method
	}
	if len(extras) != 3 || order != "c ababaa" {
		t.Fatalf("%d run beyond the bound, and the others in the order %q", len(extras), order)
	}
	for a := range b.extras {
		b.endExtra(a)
	}
	if len(b.lanes) != 0 {
		t.Errorf("%d lanes are left", len(b.lanes))
	}
}
