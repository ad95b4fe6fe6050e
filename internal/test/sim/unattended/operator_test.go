package unattended

import (
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

func operatorOf(c *pawltest.Component) engine.Operator {
	return probe.Worker(c.App()).Session().Operator()
}

// operate resumes or settles the stopped invocations. It ignores errors, since a crash may interrupt any command.
func (l *life) operate() {
	if !l.hasOperator {
		return
	}
	for _, x := range l.Pending() {
		id, _ := engine.ParseID(x.ID)
		switch l.Advance(0); {
		case x.Status == pawl.StatusParked && l.random.IntN(3) == 0:
			_ = l.Admin().Resume(l.Context(), x.ID)
		case x.Status == pawl.StatusParked:
			l.settle(id)
		case x.Status == pawl.StatusRetrying && strings.Contains(x.LastError, errInternal.Error()):
			_ = operatorOf(l.host).Settle(context.Background(), id, engine.Settlement{})
			l.Advance(lateBy)
			l.settle(id)
		}
	}
}

// settle looks up the key of an action in doubt, when no request is on its way any more. Sometimes a colleague resumes meanwhile.
func (l *life) settle(id engine.ID) {
	in, _ := operatorOf(l.host).Invocation(context.Background(), id)
	for _, doubt := range in.Doubts {
		if doubt.Settled || doubt.Unaccepted && doubt.Rejected == "" { // as in the console: the code may stop at another action before it examines a finding
			continue
		}
		l.Advance(lateBy)
		s := engine.Settlement{Step: doubt.Step, Seen: doubt.Seen, Outcome: l.finding(doubt.Key)}
		if l.random.IntN(5) == 0 {
			_ = l.Admin().Resume(l.Context(), id.String())
			l.Advance(lateBy)
			_ = operatorOf(l.host).Settle(context.Background(), id, engine.Settlement{})
			l.Advance(lateBy)
		}
		if l.random.IntN(2) == 0 {
			l.mistype(id, s)
		}
		if operatorOf(l.host).Settle(context.Background(), id, s) == nil {
			l.settlements++
		}
		return
	}
}

// mistype settles an action with an outcome that its code cannot have had.
func (l *life) mistype(id engine.ID, s engine.Settlement) {
	s.Outcome = &engine.Outcome{Failure: &engine.Failure{Code: "delcined", Message: "by the ledger"}}
	if hasResult := s.Step != string(refund); hasResult && l.random.IntN(2) == 0 {
		s.Outcome = &engine.Outcome{Value: []byte("null")}
	}
	_ = operatorOf(l.host).Settle(context.Background(), id, s)
	l.Advance(lateBy)
}

func (l *life) finding(key string) *engine.Outcome {
	switch x, ok := l.provider.lookUp(key); {
	case !ok:
		return nil
	case x.Declined:
		return &engine.Outcome{Failure: &engine.Failure{Kind: engine.FailureApp, Code: "declined", Message: "by the ledger"}}
	case strings.HasPrefix(x.What, "refund"):
		return &engine.Outcome{Value: []byte("null")}
	default:
		return &engine.Outcome{Value: fmt.Appendf(nil, "%q", x.What)}
	}
}
