package slips

import (
	"fmt"
	"go/token"
	"go/types"
)

// kind is a row of sdk/conform/slips.txt.
type kind string

const (
	clock    kind = "clock"
	random   kind = "random"
	uuid     kind = "uuid"
	order    kind = "order"
	timer    kind = "timer"
	thread   kind = "thread"
	network  kind = "http"
	database kind = "database"
)

var wording = map[kind]struct{ does, advice string }{
	clock:    {"reads the clock", "use pawl.Now(ctx)"},
	random:   {"makes a random value", "use pawl.Random(ctx, name), or make a secret in an action"},
	uuid:     {"makes a new id", "use pawl.UUID(ctx, name)"},
	order:    {"has a random order", "range over slices.Sorted(maps.Keys(m))"},
	timer:    {"starts a timer", "use pawl.Sleep or pawl.Timer"},
	thread:   {"starts a goroutine", "use pawl.Branches"},
	network:  {"uses the network", "move it into an action (pawl.ActOn)"},
	database: {"uses a database", "move it into an action (pawl.ActOn, with pawl.ReadStep if it only reads)"},
}

// slip is a part of a fact, so its fields are exported.
type slip struct {
	Kind    kind
	Subject string // such as "time.Now"
	Place   string // the file and line, if they are in another package of the application
}

// finding is a slip with the position at which the present package reaches it.
type finding struct {
	slip
	at      token.Pos
	through string // the imported function that leads to Place
}

func (f finding) message() string {
	var place string
	if f.Place != "" {
		place = fmt.Sprintf(" at %s, through %s", f.Place, f.through)
	}
	return fmt.Sprintf("%s %s in a workflow%s: %s", f.Subject, wording[f.Kind].does, place, wording[f.Kind].advice)
}

// nameOf returns a name such as "http.Client.Do".
func nameOf(obj types.Object) string { return obj.Pkg().Name() + "." + memberName(obj) }

// memberName returns a name such as "Client.Do".
func memberName(obj types.Object) string {
	if named := namedOf(receiverOf(obj)); named != nil {
		return named.Obj().Name() + "." + obj.Name()
	}
	return obj.Name()
}

// receiverOf returns nil unless obj is a method.
func receiverOf(obj types.Object) types.Type {
	if fn, ok := obj.(*types.Func); ok && fn.Signature().Recv() != nil {
		return fn.Signature().Recv().Type()
	}
	return nil
}

// namedOf returns the named type that t is or points to, or nil.
func namedOf(t types.Type) *types.Named {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	named, _ := types.Unalias(t).(*types.Named)
	return named
}
