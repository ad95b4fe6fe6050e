package instance

import (
	"log/slog"
	"reflect"
	"sync"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Type is what the instances of an actor type share. Its exported fields do not change once it has an instance.
type Type struct {
	Name       string
	IsWorkflow bool
	Code       Code
	Codec      valuecodec.Codec // encodes the state
	Fields     []scan.Field
	Plain      []scan.Plain             // only an actor with a constructor has any
	Keys       map[string]scan.KeyOwner // state keys of the durable fields, without maps

	PayloadLimit int // the most bytes of a value
	Logger       *slog.Logger
	Probe        probe.Probe // nil outside of tests

	conflicts sync.Map // the state keys whose conflicts were logged already
}

// Code is the part of an actor type that needs the types of package pawl.
type Code interface {
	// NewActor calls the application's constructor.
	NewActor(id string) any
	// FieldIn returns a durable field of an actor.
	FieldIn(actor any, s *scan.Field) Field
	// IsField reports whether t is a pointer to a durable field.
	IsField(t reflect.Type) bool
	// Activated returns the error for the dispatcher after the hook Activate has returned err, which may be nil.
	Activated(attempt *dispatch.Attempt, err error) error
	// Run decodes the argument, runs the method and encodes its result.
	Run(actor any, attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result
	// Recovered returns the failure for a panic of a durable field. ok is false for other panics.
	Recovered(v any) (res dispatch.Result, ok bool)
}

// New returns an instance whose actor is created by Load.
func (t *Type) New(id string) dispatch.Instance { return &Instance{t: t, id: id} }

func (t *Type) actor(id string) engine.Actor { return engine.Actor{Type: t.Name, ID: id} }

// conflict logs, once for each key, that a durable field has values under two of its names.
func (t *Type) conflict(counts, hidden, id string) {
	if _, known := t.conflicts.LoadOrStore(hidden, true); !known {
		t.Logger.Warn("a conflict of was: a durable field has values under its old and its new name. The newer name counts, and both are kept; "+
			"set the right value and delete the other with pawl state", "type", t.Name, "key", counts, "was", hidden, "first_seen_at", id)
	}
}

// Describe gives the dispatcher's type the stored names of the durable fields. A log is named by its flat field.
func (t *Type) Describe(hosted *dispatch.Type) {
	hosted.StatesFields, hosted.OtherNames = true, map[string][]string{}
	for _, s := range t.Fields {
		hosted.Fields = append(hosted.Fields, engine.FieldName{Name: s.Name, IsMap: s.InMap && !s.Log})
		if s.Was != nil {
			hosted.OtherNames[s.Name] = s.Was
		}
	}
}
