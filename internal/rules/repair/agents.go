package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// The name of a tool's action comes from the model's answer, so after another answer the tool would not find its result or its key. A
// redo therefore keeps the answers that have led to a kept tool. It also keeps the errors that those answers have followed:
// a tool that succeeded in the redo would be called once more by the kept answer to its error.

// conversation stands for the runs of agents with one adapter and one prompt, such as a run and its continuations.
type conversation struct {
	hasAnswer bool
	// continues has the earlier conversations if this conversation begins with a tool. No record says which of them has called that tool.
	continues []*conversation

	keptTool    *replay.Step // behind the step that keepAnswers looks at
	keepsAnswer bool         // likewise
}

// keepAnswers makes the choice Keep for the entries on which a kept tool depends. It returns an error if the operator has chosen to
// repeat such an answer. Fates has the decisions without these choices.
func (x *redo) keepAnswers(entries []rewind.Entry, fates []rewind.Step) error {
	conversations := x.conversations()
	if len(conversations) == 0 {
		return nil
	}
	for i := len(entries) - 1; i >= x.first; i-- {
		s, e := x.steps[i], &entries[i]
		c := conversations[s.Step]
		if c == nil {
			continue
		}
		role, _ := x.Trail().RoleOf(s.Step)
		if role == replay.AgentTool && (fates[i].Fate == rewind.Stay || fates[i].Fate == rewind.SameKey) {
			c.keepTool(s.Step)
		}
		switch {
		case c.keptTool == nil || !s.Result.hasEnded():
		case role == replay.AgentModel && e.Chosen == rewind.Repeat:
			return fmt.Errorf("%v cannot run again, since its answer has led to %v, which keeps its result or its key: "+
				"repeat both or neither, and first settle a tool that is in doubt", s.Step, c.keptTool)
		case role == replay.AgentModel, role == replay.AgentBegin, c.keepsAnswer && s.Result.failed():
			e.State, e.Chosen = rewind.Stands, rewind.Keep
			c.keepsAnswer = c.keepsAnswer || role == replay.AgentModel
		}
	}
	return nil
}

func (c *conversation) keepTool(tool *replay.Step) {
	c.keptTool = tool
	for _, earlier := range c.continues {
		earlier.keptTool = cmp.Or(earlier.keptTool, tool)
	}
}

// conversations returns the conversation of each step of an agent.
func (x *redo) conversations() map[*replay.Step]*conversation {
	type key struct {
		adapter, lane string
		prompt        uint64
	}
	ofStep, known, ofAdapter := map[*replay.Step]*conversation{}, map[key]*conversation{}, map[string][]*conversation{}
	for _, s := range x.steps {
		role, adapter := x.Trail().RoleOf(s.Step)
		if role == replay.AgentBegin && s.Result.succeeded() {
			prompt := key{adapter: adapter, prompt: s.Input.Prompt()}
			if known[prompt] == nil {
				known[prompt] = &conversation{}
				ofAdapter[adapter] = append(ofAdapter[adapter], known[prompt])
			}
			ofStep[s.Step], known[key{adapter: adapter, lane: string(s.Result.Outcome.Value)}] = known[prompt], known[prompt]
		} else if c := known[key{adapter: adapter, lane: s.Input.Excerpt}]; c != nil && role != replay.NoAgent {
			ofStep[s.Step], c.hasAnswer = c, c.hasAnswer || role == replay.AgentModel
			if role == replay.AgentTool && !c.hasAnswer {
				c.continues = slices.Clip(ofAdapter[adapter])
			}
		}
	}
	return ofStep
}
