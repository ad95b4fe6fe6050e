package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

// scriptedAgents makes the steps that the adapters of the SDKs make. Each answer of its model has another id for the call of a tool.
type scriptedAgents struct {
	outside
	answers atomic.Int32
	healed  atomic.Bool
}

// deploy hosts a workflow that follows a script. "AGENT:PROMPT" begins the run of an agent, "model" calls the model, "wait" sleeps for
// a day, "begin" is a step of the workflow, and any other word is a tool. A plus marks the continuation of a run.
func (a *scriptedAgents) deploy(w *pawltest.World, version, script string) *pawltest.Component {
	return deploy(w, version, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) { return a.play(ctx, script) })
	})
}

// play returns the numbers of the model's answers.
func (a *scriptedAgents) play(ctx context.Context, script string) (answers string, err error) {
	var lane dispatch.AgentLane
	var turn, answer int
	for word := range strings.FieldsSeq(script) {
		switch agent, prompt, begins := strings.Cut(word, ":"); {
		case begins:
			turn = 0
			lane, err = dispatch.From(ctx).Run().BeginAgentRun("agent", strings.TrimPrefix(agent, "+"), prompt, prompt, agent[0] == '+')
		case word == "model":
			turn++
			answer, err = pawl.ActOn(ctx, fmt.Sprint("agent/model ", turn), a.ask, lane.Number, pawl.ReadStep)
			answers += fmt.Sprint(answer)
		case word == "wait":
			err = pawl.Sleep(ctx, word, day)
		case word == "begin":
			_, err = pawl.Act(ctx, word, func(context.Context) (int, error) { return 0, nil }, pawl.ReadStep)
		default:
			_, err = pawl.ActOn(ctx, fmt.Sprintf("agent/tool %d %s %d", turn, word, answer), a.tool(word), lane.Number, pawl.Backoff{Attempts: 1})
		}
		if err != nil && !strings.HasSuffix(word, "?") { // else the model gets the error
			return "", err
		}
	}
	return answers, nil
}

func (a *scriptedAgents) ask(context.Context, int) (int, error) { return int(a.answers.Add(1)), nil }

// tool returns the code of a tool. Until the provider has healed, "declined?" is refused, and "refund" loses its answer.
func (a *scriptedAgents) tool(name string) func(context.Context, int) (string, error) {
	return func(ctx context.Context, _ int) (string, error) {
		if name == "declined?" && !a.healed.Load() {
			return "", pawl.Final(errors.New("declined"))
		}
		if _, err := a.pay(ctx, name); a.healed.Load() || name != "refund" {
			return "", err
		}
		return "", errPlain503
	}
}

func TestARedoKeepsTheAnswersBeforeAKeptTool(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ script, from, answers, effects string }{
		{"a:p model refund model", "agent/model 1", "12", "refund"},
		{"begin a:p model refund model", "begin", "12", "refund"},
		{"begin a:p model mail model wait", "begin", "13", "mail"},
		{"begin a:p model declined? model refund model", "begin", "123", "refund"},
		{"begin a:p model a:p refund model", "begin", "12", "refund"},
		{"begin a:p model a:q refund model", "begin", "12", "refund"},
		{"begin a:p model a:q model refund model", "begin", "324", "refund"},
		{"begin a:p model declined? model wait", "begin", "34", "declined?"},
	} {
		t.Run(c.script, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				a := &scriptedAgents{}
				a.deploy(w, "v1", c.script)
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Hour)
				a.healed.Store(true)
				wantNoError(w, redoWith(w, run, c.from, pawl.RedoChoices{Keep: []string{"*mail*"}}))
				wantResult(w, run, 2, c.answers)
				a.want(w, strings.Fields(c.effects)...)
			})
		})
	}
}

func TestARedoOfAnAgentWithOtherInstructionsKeepsItsKey(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		a := &scriptedAgents{}
		v1 := a.deploy(w, "v1", "a:p model refund model")
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		a.deploy(w, "v2", "b:p model refund model")
		a.healed.Store(true)
		err := redoWith(w, run, "agent/model 1", pawl.RedoChoices{Repeat: []string{"agent/model 1"}})
		if err == nil || !strings.Contains(err.Error(), "cannot run again") {
			w.Errorf("a redo that asks the model again gives %v", err)
		}
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "agent/model 1", nil))
		wantResult(w, run, 2, "12")
		a.want(w, "refund")
	})
}
