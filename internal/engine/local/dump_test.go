package local

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// dump describes all that is on record, for comparisons.
func (e *Engine) dump() string {
	e.mu.Lock()
	f := e.mu.flow
	var b strings.Builder
	f.Describe(&b)
	if err := f.Valid(); err != nil {
		fmt.Fprintf(&b, "INVALID: %v\n", err)
	}
	e.mu.Unlock()
	e.dumpState(&b)
	e.dumpLedger(&b)
	return b.String()
}

// testTypes and testMaps are what tests use.
var (
	testTypes = []string{"A", "B", "C"}
	testMaps  = []string{"m", "n"}
)

func (e *Engine) dumpState(b *strings.Builder) {
	o := operator{e: e}
	for _, typ := range testTypes {
		as, err := o.Actors(bg, typ, "", 1000)
		if err != nil {
			fmt.Fprintf(b, "actors: %v\n", err)
		}
		for _, a := range as {
			fields, err := e.load(a)
			if names, _ := e.maps(a, 1); len(fields)+len(names) == 0 && e.buried(a) {
				continue
			}
			fmt.Fprintf(b, "state %s:", a)
			for _, c := range fields {
				fmt.Fprintf(b, " %s=%q", c.Field, c.Value)
			}
			for _, m := range testMaps {
				entries, err2 := e.scan(a, m, "", 1000)
				for _, c := range entries {
					fmt.Fprintf(b, " %s[%s]=%q", m, c.Entry, c.Value)
				}
				if err = cmp.Or(err, err2); err != nil {
					fmt.Fprintf(b, " %v", err)
				}
			}
			fmt.Fprintln(b)
		}
	}
}

// buried reports whether an actor is listed only for the code of what was ended by force,
// which ends with this process.
func (e *Engine) buried(id engine.Actor) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	a := e.mu.flow.Actors.Get(id)
	if a == nil || a.Line.Len() == 0 {
		return false
	}
	for p := range a.Line.All {
		if p.Status != flow.Ended {
			return false
		}
	}
	return true
}

// dumpClosed is dump for an engine that was stopped.
func (e *Engine) dumpClosed() string {
	e.mu.Lock()
	e.mu.closing = false
	e.mu.Unlock()
	return e.dump()
}
