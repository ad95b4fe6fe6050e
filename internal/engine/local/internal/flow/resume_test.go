package flow

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// parkedRun returns a run that a bug has parked behind some actions, of which the first was refused.
func parkedRun(steps int) *Pending {
	p := &Pending{Request: &engine.Request{Method: engine.WorkflowMethod, Keyed: true, Step: 1}, Status: Parked}
	p.End = &record.Ending{Outcome: &engine.Outcome{Failure: &engine.Failure{Kind: engine.FailurePanic}}}
	trail := p.Trail()
	for i := range steps {
		s, _ := trail.Begin(replay.ActionWithInput, "charge", replay.Input{}.With(fmt.Append(nil, i)))
		k, wait, end := Kept{ID: s.FirstID(0, p.Request), name: s.Unique, kind: keptAction, Outcome: &engine.Outcome{}}, &replay.Wait{}, replay.End{}
		if i == 0 {
			k.Outcome.Failure, end = &engine.Failure{Code: "declined"}, replay.End{How: replay.Refused, Refusal: k.ID}
		}
		trail.Open(wait, s)
		trail.End(wait, end)
		_, _ = trail.Next(replay.Idle, atDay2)
		page, _ := trail.CutPage()
		p.Keeps = append(p.Keeps, k, Kept{ID: page.ID, Outcome: &page.Outcome, kind: keptRead})
	}
	p.indexKeeps()
	return p
}

func TestADecodedRecordServesOnlyForTheSameFacts(t *testing.T) {
	for name, change := range map[string]func(*Pending){
		"nothing":  func(*Pending) {},
		"a result": func(p *Pending) { p.Keeps[0].again = true },
		"a callee": func(p *Pending) { p.learn(doubtBelow) },
	} {
		p := parkedRun(3)
		decoded := p.Facts()
		decoded.Decode()
		change(p)
		facts := p.Facts()
		if facts.Reuse(decoded); (facts.Trail() == decoded.Trail()) != (name == "nothing") {
			t.Errorf("after a change of %s, the reuse is wrong", name)
		}
	}
}

// BenchmarkResume measures the planning that holds the engine's mutex.
func BenchmarkResume(b *testing.B) {
	p, f := parkedRun(9000), &Flow{}
	f.Now = atDay2
	for b.Loop() {
		decoded := p.Facts()
		b.StopTimer()
		decoded.Decode()
		b.StartTimer()
		if plan, err := f.WriteResume(&record.Encoder{}, p, "", decoded); err != nil || len(plan.Stay) != 1 {
			b.Fatal("the refusal does not stay:", err)
		}
	}
}
