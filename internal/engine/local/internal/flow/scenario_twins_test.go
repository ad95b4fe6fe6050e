package flow_test

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
	gocmp "github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/queue"
)

// partsOf returns the flow and the journal of an engine. They are private, since no other package may use them without the engine's mutex.
func partsOf(e engine.Engine) (*flow.Flow, local.Journal) {
	v := reflect.ValueOf(e).Elem().FieldByName("Engine").Elem()
	f, journal := v.FieldByName("mu").FieldByName("flow"), v.FieldByName("log")
	return (*flow.Flow)(f.UnsafePointer()), *(*local.Journal)(journal.Addr().UnsafePointer())
}

// twins are the flows that a restart could give.
type twins struct {
	journal  local.Journal
	replayed *flow.Flow
	// rows has a checkpoint of replayed after each command. Those write only the changed rows, so a change that touches no row shows.
	rows map[string][]byte
}

func newTwins() *twins { return &twins{replayed: newFlow(), rows: map[string][]byte{}} }

func newFlow() *flow.Flow {
	return flow.New(completed.NewIndex(vfs.NewMem(), "index", func() {}))
}

func (x *twins) check(live *flow.Flow) error {
	if err := cmp.Or(live.Valid(), x.replay()); err != nil {
		return err
	}
	restored, err := x.saveAndRestore()
	if err != nil {
		return fmt.Errorf("restore rows: %w", err)
	}
	return cmp.Or(compare(live, x.replayed, "the journal"), compare(live, restored, "the rows"))
}

func (x *twins) replay() error {
	from := x.replayed.Last
	if from != 0 {
		from++
	}
	tailer := x.journal.NewTailer(queue.Index(from))
	defer tailer.Close()
	for {
		at, record, ok, err := tailer.TryNext()
		if !ok || err != nil {
			return err
		}
		if err := x.replayed.ReplayRecord(slices.Clone(record), engine.Position(at)); err != nil {
			return err
		}
	}
}

func (x *twins) saveAndRestore() (*flow.Flow, error) {
	s := x.replayed.BeginSnapshot()
	x.replayed.TakeRows(s, func() {})
	for key, value := range s.All {
		if x.rows[string(key)] = slices.Clone(value); value == nil {
			delete(x.rows, string(key))
		}
	}
	x.replayed.SnapshotSaved(s)
	f, marker := newFlow(), string([]byte{keys.Flow, flow.RowMarker})
	if err := f.DecodeMarker(x.rows[marker]); err != nil {
		return nil, err
	}
	return f, f.Restore(func(yield func(key, value []byte) bool) {
		for _, key := range slices.Sorted(maps.Keys(x.rows)) {
			if key != marker && !yield([]byte(key), x.rows[key]) {
				return
			}
		}
	})
}

func compare(live, twin *flow.Flow, source string) error {
	twin.Now = live.Now
	if err := twin.Valid(); err != nil {
		return fmt.Errorf("the flow from %s: %w", source, err)
	}
	if diff := gocmp.Diff(describe(live), describe(twin)); diff != "" {
		return fmt.Errorf("the flow from %s differs (-live +twin):\n%s", source, diff)
	}
	return nil
}

// describe adds the rows, the lines and the links to Flow.Describe, as well as the facts that decide a method's fate.
func describe(f *flow.Flow) []string {
	var b strings.Builder
	f.Describe(&b)
	lines := strings.Split(b.String(), "\n")
	for _, p := range slices.SortedFunc(maps.Values(f.Requests), flow.ByPlace) {
		row := p.Taken()
		lines = append(lines, fmt.Sprintf("%v: row %q", p.Request.ID, row.Encode()))
		lines = append(lines, fmt.Sprintf("%v: has a parent %v, past return %v, cancel %v", p.Request.ID, p.Parent != nil, p.IsPastReturn(), f.CancelOf(p)))
		for _, m := range p.Made() {
			lines = append(lines, fmt.Sprintf("%v: made %v, failed %v, doubt %v, %+v", p.Request.ID, m.ID, m.Failed, m.Doubt, m.Facts))
		}
		if p.Status == flow.InFlow || p.HoldsActor() {
			lines = append(lines, fmt.Sprintf("%v: at %d of its line", p.Request.ID, slices.Index(slices.Collect(p.Actor.Line.All), p)))
		}
	}
	return lines
}
