package lines

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Only the application knows its types, so it finds the members of a value that they lack. The dispatcher then stops the method: see dispatch.Lost.

// LostOp has the members that concern such values.
type LostOp struct {
	// CheckInput is "all" or "renamed" in a run whose input the application has to compare with its types: see dispatch.Check.
	CheckInput string `json:"check_input,omitempty"`
	// Accepted has, in a run, the names of the members that an operator has given up.
	Accepted []string `json:"accepted,omitempty"`
	// Lacks has the findings of the op lacks.
	Lacks []dispatch.Lost `json:"lacks,omitempty"`
	// Unchanged has the fields in the set of an activated that only have their first values.
	Unchanged []string `json:"unchanged,omitempty"`
}

func describeChecks(m *Message, attempt *dispatch.Attempt) {
	switch attempt.CheckOfInput() {
	case dispatch.CheckAll:
		m.CheckInput = "all"
	case dispatch.CheckRenamed:
		m.CheckInput = "renamed"
	case dispatch.CheckNone:
	}
	m.Accepted = attempt.AcceptedLosses()
}

// takeActivated handles the op activated.
func (r *run) takeActivated(m *Message) {
	writes := r.inst.peek(m)
	r.attempt.Activated(writes)
	r.attempt.ActivateWrote(slices.DeleteFunc(slices.Clone(writes), func(w engine.Write) bool {
		return slices.ContainsFunc(m.Unchanged, func(name string) bool { return r.inst.typ.Field(name) == w.Field })
	}))
}

// stateFields gives a hosted type the stored names of its fields. An SDK that cannot tell its maps from its other fields states none.
func (t *Type) stateFields(hosted *dispatch.Type) {
	hosted.Removed, hosted.IsUntyped = t.removedNames(), hosted.Language == fate.TypeScript
	hosted.OtherNames = map[string][]string{}
	for name, stored := range t.Was {
		if stored != name && (slices.Contains(t.Fields, name) || t.Fields == nil && !slices.Contains(t.Methods, name)) {
			hosted.OtherNames[stored] = []string{name}
		}
	}
	if hosted.StatesFields = t.Maps != nil; !hosted.StatesFields {
		return
	}
	for _, name := range t.Fields {
		stored := t.Field(name)
		hosted.Fields = append(hosted.Fields, engine.FieldName{Name: stored, IsMap: slices.Contains(t.Maps, name)})
		for _, member := range membersOf("", t.Forms[name]) {
			hosted.Fields = append(hosted.Fields, engine.FieldName{Name: stored, Member: member})
		}
	}
}

// removedNames returns Removed. A path into a renamed field also appears under that field's stored name, by which the engine knows its members.
func (t *Type) removedNames() []string {
	names := slices.Clone(t.Removed)
	for _, name := range t.Removed {
		if field, path, isPath := strings.Cut(name, "."); isPath && t.Field(field) != field {
			names = append(names, t.Field(field)+"."+path)
		}
	}
	return names
}

// membersOf returns the paths of the members of a JSON object, and of the objects in it.
func membersOf(path string, form json.RawMessage) (paths []string) {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(form, &members) // another value has none
	for name, value := range members {
		paths = append(append(paths, path+name), membersOf(path+name+".", value)...)
	}
	return paths
}
