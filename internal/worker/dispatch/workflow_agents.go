package dispatch

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// AgentLane tells the run of an agent which of the actions with its adapter's name are its own.
type AgentLane struct {
	// Number is the input of those actions. It is 0 if an adapter of format 42 or 43 has recorded actions, whose lanes are
	// numbered in the order in which their runs have begun.
	Number int `json:"lane,omitempty"`
	// Prompts then has the digest of the prompt in the first answer of each lane. Only the attempt's first run gets it.
	Prompts map[string]json.RawMessage `json:"prompts,omitempty"`
}

// agentLanes is the state of the lanes of one adapter in an attempt.
type agentLanes struct {
	unlisted bool         // see AgentLane.Number
	used     map[int]bool // by the records, and by the new runs
	lowest   int          // no lower number is free
}

// BeginAgentRun returns the lane of the run of an agent, whose input is the agent and the prompt. Messages have the text shown.
// Continues is true if the run has no prompt of its own, and continues where an earlier run has paused.
func (r *Run) BeginAgentRun(adapter, agent, prompt, shown string, continues bool) (AgentLane, error) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.findLane(adapter, replay.AgentInput(agent, prompt, shown), continues)
}

// findLane is called with Worker.mu held, as are the functions below.
func (r *Run) findLane(adapter string, in replay.Input, continues bool) (lane AgentLane, _ error) {
	if err := r.check(); err != nil {
		return lane, err
	}
	lanes := r.lanes[adapter]
	if lanes == nil {
		lanes, lane.Prompts = r.loadLanes(adapter)
	}
	if lanes.unlisted {
		return lane, nil
	}
	s, err := r.replay.BeginAgentRun(adapter, in, continues)
	if err != nil {
		r.halt(err)
		return lane, cmp.Or(r.attempt.Check(), errors.New("the attempt has ended"))
	}
	if lane.Number = r.recordedLane(s); lane.Number == 0 {
		for lanes.used[lanes.lowest] {
			lanes.lowest++
		}
		lane.Number, lanes.used[lanes.lowest] = lanes.lowest, true
		r.keepLater(&engine.Result{
			ID: r.laneID(s), Name: s.Unique, Note: engine.NoteRead, Outcome: engine.Outcome{Value: strconv.AppendInt(nil, int64(lane.Number), 10)},
		})
	}
	r.advance()
	return lane, nil
}

func (r *Run) loadLanes(adapter string) (*agentLanes, map[string]json.RawMessage) {
	actions := r.replay.UnlistedAgentActions(adapter)
	lanes := &agentLanes{unlisted: actions != nil || r.lacksTrail, used: map[int]bool{}, lowest: 1}
	for _, s := range r.replay.RecordedAgentRuns(adapter) {
		lanes.used[r.recordedLane(s)] = true
	}
	for _, s := range r.replay.KeptAhead() {
		if role, of := r.replay.RoleOf(s); role == replay.AgentBegin && of == adapter {
			lanes.used[r.recordedLane(s)] = true
		}
	}
	if r.lanes == nil {
		r.lanes = map[string]*agentLanes{}
	}
	r.lanes[adapter] = lanes
	prompts := map[string]json.RawMessage{}
	for _, s := range actions {
		if s.Name != adapter+"/model 1" {
			continue
		}
		if prompt := promptIn(r.attempt.e.history.find(s.FirstID(r.c.session.Origin(), r.attempt.req))); prompt != nil {
			prompts[s.Input.Excerpt] = prompt
		}
	}
	return lanes, prompts
}

func (r *Run) laneID(s *replay.Step) engine.ID { return r.idOf(s.Kind.String(), s.Unique) }

// recordedLane returns 0 if the step has no result.
func (r *Run) recordedLane(s *replay.Step) (number int) {
	if m := r.attempt.e.history.reach(r.laneID(s)); m != nil && m.Result != nil {
		number, _ = strconv.Atoi(string(m.Result.Value)) // findLane has encoded it
	}
	return number
}

// promptIn returns the digest of the prompt in a model's answer as the adapters of format 43 have recorded it, or nil.
func promptIn(m *made) json.RawMessage {
	if m == nil || m.Result == nil {
		return nil
	}
	var answer struct {
		Prompt json.RawMessage // in TypeScript
		Python struct {
			Value struct{ Prompt json.RawMessage }
		} `json:"pawl end"`
	}
	if _ = json.Unmarshal(m.Result.Value, &answer); answer.Prompt != nil { // another form has no prompt
		return answer.Prompt
	}
	return answer.Python.Value.Prompt
}
