package v1

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// endAct sets the outcome of an act from the error of its handler, or from the value of its answer. It keeps the codes of errors,
// since their texts may quote payloads.
func endAct(act *audit.Act, answer any, err error) {
	if err != nil {
		p := problemOf(err)
		status := audit.Failed
		if mayHaveHappened(p) {
			status = audit.Unknown
		}
		act.End(status, string(p.Code), time.Now())
		return
	}
	changed, refused, object := objectsOfAnswer(act, answer)
	status := audit.Done
	if _, goesOn := answer.(Accepted); goesOn {
		status = audit.Accepted
	}
	if len(refused) > 0 {
		if status = audit.Partial; len(changed) == 0 {
			status = audit.Failed
		}
	}
	for _, id := range slices.Sorted(maps.Keys(refused)) {
		o := object(id)
		if o.Refused = string(refused[id].Code); mayHaveHappened(refused[id]) {
			status = audit.Unknown
		}
		changed = append(changed, o)
	}
	if changed != nil {
		act.Objects = changed
	}
	act.End(status, "", time.Now())
}

// mayHaveHappened reports whether an error leaves it open that its act has taken effect, as when a commit is not confirmed.
func mayHaveHappened(p *Problem) bool {
	return p.Status >= http.StatusInternalServerError && !strings.HasPrefix(p.Detail, unchangedPrefix)
}

const unchangedPrefix = "this request has changed nothing, since "

// unchanged returns the error for an act that was refused before it began, and can be repeated.
func unchanged(reason string) *Problem {
	return problem(engine.ErrUnavailable, "%s%s", unchangedPrefix, reason)
}

// objectsOfAnswer returns the objects that a bulk command has changed, its refusals, and the function that makes an object of the key of a refusal.
func objectsOfAnswer(act *audit.Act, answer any) (changed []audit.Object, refused map[string]*Problem, object func(string) audit.Object) {
	object = objectOfID
	switch answer := answer.(type) {
	case Acted:
		if act.Action == "purge" { // its ids are those of actors
			typ := act.Objects[0].Type
			object = func(id string) audit.Object { return audit.Object{Type: typ, ID: id} }
		}
		for _, one := range answer.Items {
			o := object(one.ID)
			o.Type, o.ID = cmp.Or(one.actor.Type, o.Type), cmp.Or(one.actor.ID, o.ID)
			changed = append(changed, o)
		}
		refused = answer.Refused
	case Converted:
		typ := act.Objects[0].Type
		refused, object = answer.Refused, func(id string) audit.Object { return audit.Object{Type: typ, ID: id} }
		if answer.Converted > 0 { // the type stands for its converted actors
			changed = []audit.Object{{Type: typ}}
		}
	case Redone:
		for _, plan := range answer.Items {
			o := objectOfID(plan.Run)
			o.Invocation = plan.ID
			changed = append(changed, o)
		}
		refused = answer.Refused
	case *SettledMany:
		changed, refused = objectsOfSettlements(answer)
	}
	return changed, refused, object
}

// objectsOfSettlements is objectsOfAnswer for the settlement of many actions. An answer with a file lists the actions whose attempts were stopped.
func objectsOfSettlements(answer *SettledMany) (changed []audit.Object, refused map[string]*Problem) {
	refused = map[string]*Problem{}
	for i := range answer.Items {
		switch k := &answer.Items[i]; {
		case k.of == nil || k.State == KeyNotInDoubt || k.State == KeyInDoubt && answer.CSV == "":
		case k.State == KeyLeftOut || k.State == KeyRejected:
			refused[k.Invocation] = problem(CodeConflict, "%s", k.Why)
		default:
			changed = append(changed, audit.Object{Type: k.of.Request.Actor.Type, ID: k.of.Request.Actor.ID, Invocation: k.Invocation})
		}
	}
	return slices.Compact(changed), refused
}

// noteInvocation adds the id of the invocation that a call, a tell or a start has made.
func noteInvocation(act *audit.Act, id string) {
	if len(act.Objects) == 1 && act.Objects[0].Invocation == "" {
		act.Objects[0].Invocation = id
	}
}
