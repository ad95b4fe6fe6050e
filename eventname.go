package pawl

// Event is the name of an event (signal), with the type of its value. Declare it beside its [Workflow], and use it on
// both sides:
//
//	const Packed pawl.Event[bool] = "packed"
//
//	packed, err := pawl.Receive[bool](ctx, Packed)
//	err = pawl.Offer(ctx, Order.Ref("17"), Packed, true)
//
// A value of another type, such as "true", is then an error of the compiler, and not an event that the run skips. The
// types must be identical, so write int64(5) for an Event[int64].
//
// Pawl stores only the name. So you can replace a plain name by an Event while runs are open.
type Event[T any] string

// For returns the event for one of several things, such as the payment of one charge. Its name is e, "/" and id.
func (e Event[T]) For(id string) Event[T] { return e + "/" + Event[T](id) }

// EventName is what names an event whose value has the type T: an [Event], or a plain string, which the compiler cannot check.
type EventName[T any] interface{ string | Event[T] }
