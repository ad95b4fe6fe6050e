package engine

import (
	"context"
	"errors"
	"slices"
	"strconv"
)

// Condition restricts an operator's act on an invocation to the state that the operator has seen. Minutes may pass between
// a list and the yes, and the same act may mean something else by then: TryNow would end a sleep.
type Condition struct {
	Query Query  // must select the invocation
	Shown string // Info.State or Info.Identity; "" for any
}

// Identity returns an opaque text that differs between the invocations which have one id, such as before and after a purge.
func (in *Info) Identity() string { return strconv.FormatUint(in.Request.Generation, 36) + "." }

// State returns an opaque text that changes when the invocation continues. A further failed attempt does not change it.
func (in *Info) State() string {
	parts := []string{string(in.Status), strconv.Itoa(int(in.Request.Step))}
	switch in.Status {
	case StatusParked:
		parts = append(parts, strconv.FormatInt(in.Ended.UnixNano(), 10))
	case StatusWaiting:
		for _, w := range in.Waits {
			parts = append(parts, w.Name+w.Join.String())
		}
		slices.Sort(parts)
	}
	return in.Identity() + strconv.FormatUint(Derive("state", parts...).Hi, 36)
}

// Check returns ErrNotFound unless an invocation meets the condition, which may be nil.
func (c *Condition) Check(in *Info, of Origin) error {
	if c == nil || c.Query.Selects(in, of) && (c.Shown == "" || c.Shown == in.Identity() || c.Shown == in.State()) {
		return nil
	}
	return &Error{Code: ErrNotFound, Invocation: in.Request.ID.String(), Err: errors.New("its state has changed since it was selected, so nothing was done")}
}

type conditionKey struct{}

// WithCondition returns a context in which the acts of an [Operator] on an invocation have a condition. The engine checks
// the condition together with the act.
func WithCondition(ctx context.Context, c *Condition) context.Context {
	return context.WithValue(ctx, conditionKey{}, c)
}

// ConditionOf returns the condition that [WithCondition] has set, or nil.
func ConditionOf(ctx context.Context) *Condition {
	c, _ := ctx.Value(conditionKey{}).(*Condition)
	return c
}
