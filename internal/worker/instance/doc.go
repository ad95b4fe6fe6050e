// Package instance keeps an actor of the Go SDK in memory, and does the bookkeeping of its durable fields.
//
// An [Instance] implements dispatch.Instance. It binds each durable field of the actor's struct, loads the recorded
// values into them, and lists the fields that a method changes. The dispatcher then takes the changes as writes, and
// says whether they were recorded or are to be discarded.
//
// The durable fields and the raw state of package pawl wrap [Value], [Map], [Log] and [Raw], and have the comments
// that say what each method promises.
//
// # The files
//
//	type.go           what the instances of a type share, and what they need from package pawl
//	instance.go       loading, invoking, recording and discarding
//	guard.go          which contexts may read or change a durable field
//	field.go          what durable fields have in common, and the recorded bytes of a Value
//	value.go          a Value
//	map.go            a Map
//	mapreader.go      the recorded entries of a map, with the pending changes on top
//	loans.go          changes in place of the values that a method has read
//	maploans.go       those of the entries of a Map
//	log.go            a Log
//	plain.go          ordinary fields that a method may not change
//	raw.go            state by names
//	conversion.go     the conversions between the versions of state
//	clear.go          the deletion of all state
//	lost.go           recorded JSON fields that the type of a value lacks
package instance
