// Package topics is publish and subscribe, built of actors: an event goes to
// every actor that has subscribed to its topic, exactly once to each, in one
// order for all. It needs nothing of an engine but the contract, and works over
// every one.
//
//	publish ──tell──▶ pawl.topic/{topic} ──tells──▶ subscriber.method(event)
//	                          ▲
//	                        calls
//	                          │
//	subscribe ─────▶ pawl.subscriber/{type}/{id}
//
// Two actor types of our own do it, hosted by every worker that hosts anything
// ([Types]). A topic keeps its subscribers; its method publish tells each of them, and the
// tells are recorded with its outcome, so that a retry sends none twice and loses none. If
// they exceed one outcome it continues in a tail call to itself, which keeps the lock:
// later events stay behind.
//
// A subscriber keeps the subscriptions of one actor, so that they can be listed and given
// up by name. It passes each change on to the topic, in its own order, which decides among
// concurrent changes.
//
// In a method, subscribing and publishing are tells, and leave with the outcome; a
// subscription is told to the topic directly as well, so that an event published after the
// outcome reaches it. An event that a subscriber's method refuses is parked, as any
// tell.
//
// Topics are actors so that no engine has to implement them. The price is that an event is written once for each subscriber, and that
// all events of a topic pass through one actor, which handles thousands a second. Names that begin with "pawl." are reserved. Only
// [Client.Purge] removes the subscriptions of a purged actor, since the engine's operator does not know of them.
package topics
