package remote

import (
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

func TestNotesPrecedeTheCallsThatDoNotRepeatThem(t *testing.T) {
	by, other := engine.Attempt{ID: engine.ID{Hi: 1, Lo: 1}}, engine.Attempt{ID: engine.ID{Hi: 1, Lo: 2}}
	results := func(names ...string) *engine.Effects {
		g := &engine.Progress{}
		for _, name := range names {
			g.Results = append(g.Results, engine.Result{ID: engine.ActionID(by.ID, 0, name), Name: name})
		}
		return &engine.Effects{Progress: g}
	}
	const note, send = wire.OpNote, wire.OpSend
	for name, c := range map[string]struct {
		next wire.Call
		want []wire.Op
	}{
		"repeated":               {wire.Call{Op: send, By: by, Effects: results("charge", "ship")}, []wire.Op{send}},
		"not repeated":           {wire.Call{Op: send, By: by, Effects: results("ship")}, []wire.Op{note, send}},
		"an outcome":             {wire.Call{Op: wire.OpFinish, By: by, Effects: &engine.Effects{}}, []wire.Op{note, wire.OpFinish}},
		"repeated by an outcome": {wire.Call{Op: wire.OpFinish, By: by, Effects: results("charge")}, []wire.Op{wire.OpFinish}},
		"leaving":                {wire.Call{Op: wire.OpLeave}, []wire.Op{note, wire.OpLeave}},
		"of another attempt":     {wire.Call{Op: send, By: other, Effects: results("charge")}, []wire.Op{send, note}},
		"request of a client":    {wire.Call{Op: send, Effects: &engine.Effects{}}, []wire.Op{send, note}},
	} {
		s := &session{c: &Client{}}
		s.out.stream = s.newStream(&wire.Welcome{})
		s.holdNote(by, results("charge"))
		s.post(&c.next)
		s.out.stream.collect() // as the writer does
		var got []wire.Op
		for _, m := range s.out.stream.queue {
			var call wire.Call
			if err := wire.Decode(m.body, &call); err != nil {
				t.Fatal(err)
			}
			got = append(got, call.Op)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the server gets %v, want %v", name, got, c.want)
		}
	}
}
