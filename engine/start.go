package engine

// StartAnswer says whether the start of a workflow has begun a run. The numbers are stored. See decision 211.
type StartAnswer uint8

// The answers to a start.
const (
	StartUnanswered StartAnswer = iota // the sender is no client, or the engine is of format 45 or older
	StartBegan                         // the start, or an earlier start with its Request.StartToken, has created the run
	StartFound                         // the id has the run of another start
)

// StartName is the name of an offer of the kind OfferStart.
const StartName = "@start"

// StartToken returns Request.StartToken for the start with a key.
func StartToken(key string) uint64 { return max(1, Derive("start", key).Lo) }

// AsksStartAnswer reports whether the effects are a start whose sender reads Effects.Started.
func (e *Effects) AsksStartAnswer() bool {
	return len(e.Requests) == 1 && e.Requests[0].StartToken != 0
}

// PlacesLacker is an optional interface of a Session whose engine may be of format 45 or older.
type PlacesLacker interface {
	// LacksPlaces reports whether the engine would misread the fields of format 46, such as OfferStart.
	LacksPlaces() bool
}
