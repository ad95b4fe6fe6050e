package local

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// dryPasses has the answers of the code by the questions and the rows of the runs, since a redo is planned twice.
type dryPasses map[[2]string][]byte

// dryPassPatience bounds the wait for a worker's dry pass.
const dryPassPatience = 10 * time.Second

// askDryPass asks the deployed code about a run. It returns nil if no worker knows the question.
// The plan then follows the record. mu is not held.
func askDryPass[T any](ctx context.Context, e *Engine, known dryPasses, question string, run *flow.Copy) (decoded *T, err error) {
	key := [2]string{question, string(run.Row)}
	if _, has := known[key]; !has {
		known[key], err = e.askReviewer(ctx, question, run)
	}
	if json.Unmarshal(known[key], &decoded) != nil {
		return nil, err
	}
	return decoded, nil
}

// askReviewer returns an error only if the worker is silent. mu is not held.
func (e *Engine) askReviewer(ctx context.Context, question string, run *flow.Copy) ([]byte, error) {
	var host *flow.Member
	var complete func(engine.Origin) *engine.SavedRun
	e.mu.read(func() { host, complete = e.mu.flow.Reviewer(run.Pending), e.mu.flow.Save(run.Pending, false) })
	if host == nil {
		return nil, nil
	}
	silent := fmt.Errorf("the worker %q did not report within %v which undos and declarations its code has: try again", host.Name, dryPassPatience)
	ctx, cancel := context.WithTimeoutCause(ctx, dryPassPatience, silent)
	defer cancel()
	saved, _ := json.Marshal(complete(e.origin)) // a saved run always encodes
	answer, err := host.Handler.Ask(ctx, &engine.Question{Worker: host.Name, Name: question, Body: saved})
	if err != nil {
		return nil, context.Cause(ctx)
	}
	return answer, nil
}
