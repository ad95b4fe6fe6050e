//go:build systems

package main

import (
	"testing"
	"time"
)

func TestAReplacementRepeatsNoAction(t *testing.T) {
	o := options{rate: 100, meters: 10, slow: 1500 * time.Millisecond, grace: time.Minute, pause: 300 * time.Millisecond}
	r, err := o.run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if r.repeated > 0 || r.actions != r.dueActions() || r.failures() != nil {
		t.Errorf("want each action once, and no failure:\n%v", r)
	}
	if len(r.handovers) == 0 {
		t.Errorf("the logs of the replicas show no handover:\n%v", r)
	}
}
