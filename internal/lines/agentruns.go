package lines

import (
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
)

// abilityAgentRuns has the op agent_run.
const abilityAgentRuns = "agent_runs"

// beginAgentRun returns the lane of the run of an agent.
func (w *workflowRun) beginAgentRun(m *Message) (*engine.Outcome, error) {
	var in struct{ Agent, Prompt, Shown string }
	if err := json.Unmarshal(m.Input, &in); err != nil {
		return nil, errorf(engine.ErrBadPayload, "the input of an agent_run has the texts agent, prompt and shown: %v", err)
	}
	lane, err := w.steps.BeginAgentRun(m.Name, in.Agent, in.Prompt, in.Shown)
	return valued(lane), err
}
