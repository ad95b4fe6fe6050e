package pawl

import (
	"context"

	"github.com/pawl-go/pawl/internal/worker/instance"
)

// ClearState deletes every [Value], [Map] and [Log] of the current actor, so that its state is that of a new actor.
// Like any write, the deletion is visible at once and is recorded when the method succeeds. It panics in an action or a
// read-only method.
//
// The positions of a Log start again at 1, and its followers get an [UpdateGap]. Ordinary (in-memory) fields,
// reminders, subscriptions and queued requests stay. So do stored keys for which the struct has no field.
func ClearState(ctx context.Context) { instance.ClearState(ctx) }
