package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Ticket is the claim of a run to a place: under a limit on open runs, or in a schedule.
type Ticket struct {
	Number uint64 // identifies the ticket, and rises in the order of arrival
	Run    engine.ID
	Actor  engine.Actor
	Pool
	Priority engine.Priority
	State    TicketState
	Since    time.Time // is the beginning of the wait, and then the time at which the run has taken the place
	// Aftermath lists the undos and the children that the run may have left open at its end.
	Aftermath []engine.ID
	// Lenders has the numbers of the tickets whose places the run may borrow. They belong to its ancestors, the nearest first.
	Lenders []uint64
	// Skipped counts the firings that were skipped for this place of a schedule. The row of the run lacks the count, so the end of the run resets it.
	Skipped int
	// Passes is true if the run waits only for those earlier runs of its schedule that are at work.
	Passes bool
}

// Pool names the places for which a ticket competes.
type Pool struct {
	Limit string // is empty for a schedule
	Label string // is engine.Limit.Share
	Share string // is the run's value of that label, or the workflow, the actor and the name of the schedule
}

// TicketState says whether a run has its place. The numbers are stored.
type TicketState uint8

// The states of a ticket.
const (
	TicketGone  TicketState = iota // only a change has this state, which removes the ticket
	TicketWaits                    // the run waits for a place
	TicketTaken                    // the run has a place
	TicketEnded                    // the run has ended, and keeps the place until its Aftermath has ended
)

// Encode returns the stored form of the ticket.
func (t *Ticket) Encode() []byte {
	w := record.NewValue()
	w.ID(t.Run)
	w.Uint(3, t.Number)
	w.Actor(4, t.Actor)
	w.Str(6, t.Limit)
	w.Str(7, t.Label)
	w.Str(8, t.Share)
	w.Uint(9, uint64(t.Priority))
	w.Uint(10, uint64(t.State))
	w.Time(11, t.Since)
	if len(t.Aftermath) > 0 {
		w.Bytes(12, record.PackIDs(t.Aftermath))
	}
	for _, number := range t.Lenders {
		w.Uint(90, number)
	}
	w.Uint(91, uint64(t.Skipped))
	w.Flag(92, t.Passes)
	return w.Value()
}

// DecodeTicket undoes Ticket.Encode. Names may be nil.
func DecodeTicket(b []byte, names *record.Names) (t Ticket, _ error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&t.Run, d.Field-1)
		case 3:
			t.Number = d.Num
		case 4:
			t.Actor.Type = names.Of(d.Body)
		case 5:
			t.Actor.ID = string(d.Body)
		case 6:
			t.Limit = names.Of(d.Body)
		case 7:
			t.Label = names.Of(d.Body)
		case 8:
			t.Share = string(d.Body)
		case 9:
			t.Priority = engine.Priority(d.Num)
		case 10:
			t.State = TicketState(d.Num)
		case 11:
			t.Since = d.Time()
		case 12:
			t.Aftermath = record.UnpackIDs(d.Body)
		case 90:
			t.Lenders = append(t.Lenders, d.Num)
		case 91:
			t.Skipped = int(d.Num)
		case 92:
			t.Passes = d.Num != 0
		}
	}
	return t, d.Err
}

// Tickets owns the tickets of all runs.
type Tickets struct {
	set setter
	any bool
}

// fieldTickets is the field of EncodeCounts for Tickets.Any.
const fieldTickets = 46

// Any reports whether a run has ever had a ticket.
func (s *Tickets) Any() bool { return s.any }

// Set stores or removes a ticket.
func (s *Tickets) Set(t *Ticket) {
	var value []byte
	if t.State != TicketGone {
		s.any, value = true, t.Encode()
	}
	s.set(mapTickets, numberKey(t.Number), value)
}

// Tickets yields the tickets from a number on, in the order of their numbers.
func (r Reader) Tickets(from uint64) iter.Seq2[Ticket, error] {
	var names record.Names
	return each(context.Background(), r, mapTickets, "", numberKey(from), largePage, func(c engine.Field) (Ticket, error) { return DecodeTicket(c.Value, &names) })
}

func ownerOfTicket(e record.Entry) (Owner, error) {
	t, err := DecodeTicket(e.Value, nil)
	return Owner{Actor: t.Actor}, err
}
