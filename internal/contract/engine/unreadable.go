package engine

// Code that cannot read a value does not run on it (docs/internals/books.md, rule 7). Its request is held, and goes to a release that can.

// Unreadable returns the failure of a request whose code has not run on a value, because it would misread or lose a part. The engine tries
// the other releases, also for a read-only method.
func Unreadable(message string) *Failure { return Fail(ErrBadState, message).For(ReasonUnreadable) }

// LossNote is the first half of the id of a method's note with the names that an operator has given up by [AcceptLoss], as a JSON list.
var LossNote = Derive("accepted loss of a method").Hi

// FieldName names a durable field as it is stored, or a member of its value.
type FieldName struct {
	Name  string `json:"name"`
	IsMap bool   `json:"map,omitempty" cbor:",omitempty"`
	// Member is a path with dots. Only a language without types at run time states members, from the first values of its fields.
	Member string `json:"member,omitempty" cbor:",omitempty"`
}

// String returns the name by which code declares the removal: "note" or "money.cents".
func (n FieldName) String() string {
	if n.Member == "" {
		return n.Name
	}
	return n.Name + "." + n.Member
}

// ForeignField is a field of another release. A worker's code must not run on an actor that has stored it.
type ForeignField struct {
	FieldName
	// IsAdded is true for a member that a later release has added beside the worker's own. A read-only method may ignore it.
	IsAdded bool `json:"added,omitempty"`
}

// ForeignKey is the key of a last, further field in the result of Session.Load, with a JSON list of [ForeignField]. It is not stored, and only
// a session that hosts the actor's type gets it.
const ForeignKey = "\x00foreign"

// CutForeign splits the result of Session.Load into the stored fields and the value of ForeignKey, which may be nil.
func CutForeign(fields []Field) (stored []Field, foreign []byte) {
	if last := len(fields) - 1; last >= 0 && fields[last].Field == ForeignKey {
		return fields[:last], fields[last].Value
	}
	return fields, nil
}

// ActivatedFields names the durable fields of a type that its hook Activate has written. That may be a conversion, which older code must not ignore.
type ActivatedFields struct {
	Type  string
	Names []string
}

// SessionMark begins the name of a session that counts as a release, since its worker has no version.
const SessionMark = "\x00"
