package replay

import "strings"

// This file reads the names that the protocol prescribes for the steps of agents (docs/reference/protocol.md, the op agent_run).

// AgentRole says what a step is for the run of an agent.
type AgentRole uint8

// The roles.
const (
	NoAgent    AgentRole = iota
	AgentBegin           // its result is the lane, which is the input of the run's other steps
	AgentModel
	AgentTool
	AgentOther // such as a callback
)

const agentRunPrefix = "agent "

func agentRunKey(adapter string) nameKey { return nameKey{Read.String(), agentRunPrefix + adapter} }

// RoleOf returns the role of a step, and the name of its adapter.
func (r *Run) RoleOf(s *Step) (role AgentRole, adapter string) {
	if adapter, is := strings.CutPrefix(s.Name, agentRunPrefix); is && s.Kind == Read {
		return AgentBegin, adapter
	}
	for i := len(s.Name) - 1; i >= 0 && s.Kind == ActionWithInput; i-- {
		switch adapter, rest := s.Name[:i], s.Name[i:]; {
		case rest[0] != '/' || r.names[agentRunKey(adapter)] == nil:
		case strings.HasPrefix(rest, "/model "):
			return AgentModel, adapter
		case strings.HasPrefix(rest, "/tool "):
			return AgentTool, adapter
		default:
			return AgentOther, adapter
		}
	}
	return NoAgent, ""
}

func (s *Step) isActionOf(adapter string) bool {
	rest, has := strings.CutPrefix(s.Name, adapter)
	return has && s.Kind == ActionWithInput && strings.HasPrefix(rest, "/")
}

func (r *Run) isModelCall(s *Step) bool {
	role, _ := r.RoleOf(s)
	return role == AgentModel
}
