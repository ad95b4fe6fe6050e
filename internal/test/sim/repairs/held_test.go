package repairs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/pawltest"
)

// bookkeeper is a clerk with a durable field, so a method that fails after an effect is held, and its caller keeps waiting.
type bookkeeper struct {
	shop   *shop
	Mailed pawl.Value[[]string]
}

// Work books its mails at its end, because a call back may not write after the waiting method has.
func (b *bookkeeper) Work(ctx context.Context, t task) (pawl.None, error) {
	rest := t
	end := len(t.Block)
	if end > 0 && t.Block[end-1].Verb == tail { // TailCall returns an error even if it succeeds
		end--
	}
	t.Block, rest.Block = t.Block[:end], t.Block[end:]
	if _, err := b.shop.invoke(ctx, t); err != nil {
		return pawl.None{}, err
	}
	for _, x := range t.Block {
		if x.Verb == mail {
			b.Mailed.Set(ctx, append(b.Mailed.Get(ctx), x.name()))
		}
	}
	return b.shop.invoke(ctx, rest)
}

// judgeBooks compares the books with the mails that have arrived. The actor runs the block, and is empty for a run.
func (l *life) judgeBooks(b block, actor string) {
	for _, x := range b {
		if x.Verb == mail && actor != "" {
			var mailed []string
			_ = new(sim.Nonces).Unmarshal(pawltest.State(l.World, pawl.Actor[*bookkeeper](actor))["Mailed"], &mailed) // without a mail the durable field is absent
			booked, sent := len(slices.DeleteFunc(mailed, func(name string) bool { return name != x.name() })), l.partner.count(x.name())
			mayStay := l.declares(x) && l.info(l.id).Status != engine.StatusDone
			l.expect(sent <= booked && booked <= sent*(1+l.rebookings[x.name()]) || booked == 0 && mayStay, "%s stands %d times, and is booked %d times", x.name(), sent, booked)
		}
		callee := ""
		if x.Verb == call || x.Verb == tail || x.Verb == delegate {
			if callee = x.name(); x.Style == sameActor {
				callee = cmp.Or(actor, callee)
			}
		}
		for _, inner := range x.Blocks {
			l.judgeBooks(inner, callee)
		}
	}
}

func (l *life) held() []engine.Info {
	return slices.DeleteFunc(l.parked(), func(in engine.Info) bool { return !in.Outcome.Failure.Holds() })
}

// repairHeld removes the cause, and resumes a held method or settles its action. A release alone would not repeat a failed action.
func (l *life) repairHeld(in *engine.Info) {
	advice := report.AdviseOn(in)
	l.note("%v is held, with the advice %s: %s", in.Request.Actor, advice.Act, in.Why)
	if in.Outcome.Failure.Hold().BeginsAnew {
		l.beginAnew(in)
		return
	}
	l.expect(advice.Act == report.Resume, "the advice for a held method is %s", advice.Act)
	if l.random.IntN(4) == 0 {
		l.mend()
		if in = new(l.info(in.Request.ID)); !in.Outcome.Failure.Holds() || in.Status != engine.StatusParked { // the release has continued its parked callee
			l.acts = append(l.acts, "deploy held")
			return
		}
	}
	l.partner.mend()
	open := slices.DeleteFunc(slices.Clone(in.Doubts), func(d engine.Doubt) bool { return d.Settled })
	if len(open) > 0 && l.random.IntN(2) == 0 {
		l.acts = append(l.acts, "settle held")
		l.settleDoubt(in.Request.ID, open[0])
	} else {
		l.acts = append(l.acts, "resume held")
		l.partner.expectRefusedAgain()
		l.must(l.operator().Resume(context.Background(), in.Request.ID))
	}
	if l.random.IntN(4) == 0 {
		l.Crash()
	}
	l.wait()
	after := l.info(in.Request.ID)
	l.expect(after.Status != engine.StatusParked || after.Why != in.Why, "the advice has not ended the hold: %s", after.Why)
}

// beginAnew lets a chain of tail calls run its steps again, and notes that each of them may then book its mails once more.
func (l *life) beginAnew(in *engine.Info) {
	var t task
	l.must(new(sim.Nonces).Unmarshal(in.Request.Payload, &t))
	l.acts = append(l.acts, "begin anew")
	for b := t.Block; b != nil; {
		var next block
		for _, x := range b {
			if l.rebookings[x.name()]++; x.Verb == tail {
				next = x.Blocks[0]
			}
		}
		b = next
	}
	l.must(l.operator().ResumeAccepting(context.Background(), in.Request.ID, engine.AcceptNew))
	l.wait()
}

// TestHeldMethods runs the random programs with bookkeepers.
func TestHeldMethods(t *testing.T) {
	t.Parallel()
	acts := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			for _, act := range (setting{seed: seed, program: randomProgram(seed), keepsBooks: true}).live(t, (*life).repairOrCancel).acts {
				acts[act]++
			}
		})
	}
	t.Logf("%d programs have needed these acts: %v", *programs, acts)
}

// The run of a held method only waits, so each act is for the method. A cancel of the run takes effect when the method has ended.
func TestOneActEndsAHold(t *testing.T) {
	t.Parallel()
	ctx, callee := context.Background(), around(call, 9, "", step{ID: 4, Verb: pay}, ship)
	resume := func(l *life) { l.must(l.operator().Resume(ctx, l.callee())) }
	for name, c := range map[string]struct {
		end engine.Status
		act func(*life)
	}{
		"deploy, and resume": {engine.StatusDone, func(l *life) { l.mend(); resume(l) }},
		"resume":             {engine.StatusDone, resume},
		"settle":             {engine.StatusDone, func(l *life) { l.settleDoubt(l.callee(), l.info(l.callee()).Doubts[0]) }},
		"cancel the run, and resume": {engine.StatusCanceled, func(l *life) {
			l.endEarly()
			l.must(l.operator().Cancel(ctx, l.id, "", false))
			l.wait()
			resume(l)
		}},
	} {
		for _, link := range []step{callee, around(call, 8, "", callee), around(delegate, 8, "", callee), around(child, 8, "", callee)} {
			t.Run(name+" below "+link.name(), func(t *testing.T) {
				setting{seed: 1, program: block{charge, around(server, 7, "", link)}, keepsBooks: true}.live(t, func(l *life) {
					l.Crash()
					l.wait()
					l.expect(len(l.held()) == 1 && len(l.parked()) == 1, "%d methods are held, and %d invocations parked", len(l.held()), len(l.parked()))
					l.expect(len(l.partner.standing) == 2 && len(l.partner.servers) == 1, "an undo or a clean-up has not waited for the held method")
					l.partner.mend()
					c.act(l)
					l.wait()
					l.judge(c.end)
				})
			})
		}
	}
}

// The callee is only parked, since its payment has an undo and its mail may stay. Its caller is held, and must not make the call anew.
func TestAHeldMethodContinuesItsParkedCallee(t *testing.T) {
	t.Parallel()
	callee := step{ID: 9, Verb: call, Blocks: []block{{{ID: 4, Verb: pay}, {ID: 2, Verb: mail, Trouble: down, Declares: 1}}}}
	for name, repair := range map[string]func(*life){
		"deploy": (*life).mend,
		"resume": func(l *life) {
			l.partner.mend()
			l.must(l.operator().Resume(context.Background(), l.held()[0].Request.ID))
		},
	} {
		for _, caller := range []step{around(call, 8, "", callee), around(delegate, 8, "", callee)} {
			t.Run(name+" "+caller.name(), func(t *testing.T) {
				setting{seed: 1, program: block{caller}, keepsBooks: true}.live(t, func(l *life) {
					repair(l)
					l.wait()
					l.judge(engine.StatusDone)
				})
			})
		}
		t.Run(name+" a tell", func(t *testing.T) {
			setting{seed: 1, keepsBooks: true}.live(t, func(l *life) {
				l.must(pawl.Tell(l.Context(), pawl.Actor[*bookkeeper]("told"), (*bookkeeper).Work, task{Block: block{callee}, Clerk: "told"}))
				l.wait()
				repair(l)
				l.wait()
				l.program = block{callee}
				l.judge(engine.StatusDone)
			})
		})
	}
}

// The codec of this seed has nonces. The outer method ends with a value in memory that its call back has written.
func TestACallBackChangesNothingInPlace(t *testing.T) {
	t.Parallel()
	setting{seed: 132, program: randomProgram(132), keepsBooks: true}.live(t, (*life).repairOrCancel)
}
