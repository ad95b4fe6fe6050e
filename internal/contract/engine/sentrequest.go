package engine

import (
	"bytes"
	"fmt"
	"time"
)

// SentRequest is the value of a NoteRead with which an invocation remembers that one of its actions has made an OfferRequest. So the
// request can be withdrawn when the code of that action no longer runs. A run that waits for the outcome lists the note in Progress.Awaits.
type SentRequest struct {
	Action    ID
	To        Actor
	Name, Key string
	Made      time.Time
}

const (
	sentRequestMark = "\x00request "
	sentRequestForm = sentRequestMark + "%d %d %q %q %q %q %d"
)

// Encode returns the value of the note.
func (q *SentRequest) Encode() []byte {
	return fmt.Appendf(nil, sentRequestForm, q.Action.Hi, q.Action.Lo, q.To.Type, q.To.ID, q.Name, q.Key, q.Made.UnixNano())
}

// SentRequestIn undoes Encode for the outcome of a note, which may be nil. It returns nil for any other note.
func SentRequestIn(note *Outcome) *SentRequest {
	if note == nil || !bytes.HasPrefix(note.Value, []byte(sentRequestMark)) {
		return nil
	}
	var q SentRequest
	var made int64
	if _, err := fmt.Sscanf(string(note.Value), sentRequestForm, &q.Action.Hi, &q.Action.Lo, &q.To.Type, &q.To.ID, &q.Name, &q.Key, &made); err != nil {
		return nil
	}
	q.Made = time.Unix(0, made)
	return &q
}

// Withdrawal returns the offer that withdraws the request.
func (q *SentRequest) Withdrawal() Offer {
	return Offer{Actor: q.To, Name: q.Name, Key: q.Key, Kind: OfferWithdrawal}
}
