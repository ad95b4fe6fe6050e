package lives

import (
	"fmt"
	"slices"
	"strings"
)

// Deed is a thing that the world does on request.
type Deed string

// The deeds.
const (
	Pay      Deed = "pay"       // pays a debt, which a refund can take back
	Mail     Deed = "mail"      // sends a letter
	Page     Deed = "page"      // sends the page with the number Order.Sum, ahead of the deed with the same key
	Debit    Deed = "debit"     // shows a write that a wallet has recorded
	PayOut   Deed = "pay_out"   // pays a sum that a person must have approved
	Transfer Deed = "transfer"  // pays a sum that must be Price
	Ship     Deed = "ship"      // sends a parcel; a bulky one is refused until the operator has mended the carrier
	Create   Deed = "create"    // creates a server, or its network
	SetUp    Deed = "set_up"    // sets up the living server of that name
	Lock     Deed = "lock"      // takes a lock
	Enter    Deed = "enter"     // takes a lock that must be free
	Work     Deed = "work"      // needs that lock
	Unlock   Deed = "unlock"    // frees it
	Screen   Deed = "screen"    // changes nothing
	Boot     Deed = "boot"      // is refused at the first request
	Close    Deed = "close"     // closes the books: all that stands is final
	GiveUp   Deed = "give_up"   // harms a run that could have continued
	TakeBack Deed = "take_back" // cancels the request with the same key, and ignores that key from then on
)

// stands reports whether the deed must happen exactly once.
func (d Deed) stands() bool {
	return slices.Contains([]Deed{Pay, Mail, Debit, PayOut, Transfer, Ship, Create}, d)
}

// The endings of names by which the world knows a parcel that is refused, and the network of a server.
const bulky, network = "-bulky", "-network"

// Order is a request to the world.
type Order struct {
	Deed Deed   `json:"deed"`
	What string `json:"what"` // the name of the life, a dot, and the name of a debt, a server or a lock
	Sum  int    `json:"sum"`
}

// World is all that one run and its children can touch. It is not safe for concurrent use, and can be saved as JSON.
type World struct {
	Mended   bool              // whether the carrier takes bulky parcels
	Approved []Order           // by a person
	Keys     map[string]Order  // the requests that were carried out
	Standing map[string]*Thing // by name
	Locks    map[string]bool
	Booted   map[string]bool
	Pages    map[string]int // the number of the last page of each key, whose predecessors are committed as progress
	Waived   []string       // the debts that the run was spared
	Chosen   []string       // the debts and servers of the steps in a plan that the operator has accepted
	Harm     []string
	Log      []string // each request and each act of the operator, for the reader of a failure

	FirstKeys map[string]string `json:",omitempty"` // by debt: see InOutage
}

// Thing is a paid debt or a living server.
type Thing struct {
	Key          string
	SetUp, Final bool
}

// NewWorld returns a world in which nothing has happened.
func NewWorld() *World {
	return &World{Keys: map[string]Order{}, Standing: map[string]*Thing{}, Locks: map[string]bool{}, Booted: map[string]bool{}}
}

// Note adds a line to the log.
func (w *World) Note(format string, args ...any) { w.Log = append(w.Log, fmt.Sprintf(format, args...)) }

func (w *World) harm(format string, args ...any) {
	w.Harm = append(w.Harm, fmt.Sprintf(format, args...))
	w.Note("HARM: "+format, args...)
}

// Request carries an order out, unless its idempotency key is known. It returns false for a refusal, which leaves the key free.
func (w *World) Request(o Order, key string) bool {
	w.Note("%s %s, key %s", o.Deed, o.What, key)
	first, known := w.Keys[key]
	if o.Deed == Page || o.Sum > 0 && (o.Deed == Mail || o.Deed == Boot) {
		w.turnPage(o, key)
	}
	switch {
	case o.Deed == Page:
	case o.Deed == TakeBack:
		if o.Sum > 0 && known && o.Sum != first.Sum {
			w.harm("%d was refunded for %s, and %d paid", o.Sum, o.What, first.Sum)
		}
		w.takeBack(first, key)
		w.Keys[key] = o
	case known && first.Deed == TakeBack:
		w.Note("ignored, since the key is canceled")
	case known && first != o:
		w.harm("%v has the idempotency key of %v", o, first)
	case known:
	case o.Deed == Ship && strings.HasSuffix(o.What, bulky) && !w.Mended, o.Deed == Boot && !w.Booted[o.What]:
		w.Booted[o.What] = true
		w.Note("refused")
		return false
	default:
		w.Keys[key] = o
		w.carryOut(o, key)
	}
	return true
}

// turnPage checks that an action repeats at most its last page, and leaves none out. Its deed counts as the page behind the last one.
func (w *World) turnPage(o Order, key string) {
	last, begun := w.Pages[key]
	switch {
	case o.Sum < last:
		w.harm("%s has gone back from page %d to page %d, before its committed progress", o.What, last, o.Sum)
	case o.Sum > last+1, o.Sum > 0 && !begun:
		w.harm("%s has left out the pages before page %d", o.What, o.Sum)
	}
	if w.Pages == nil { // as in the golden data of a release without progress
		w.Pages = map[string]int{}
	}
	w.Pages[key] = o.Sum
}

func (w *World) carryOut(o Order, key string) {
	thing := w.Standing[o.What]
	switch {
	case o.Deed == PayOut && !slices.Contains(w.Approved, o):
		w.harm("%d was paid out for %s, and the approvals are %v", o.Sum, o.What, w.Approved)
	case o.Deed == Transfer && o.Sum != Price:
		w.harm("%d was transferred for %s in place of %d", o.Sum, o.What, Price)
	case o.Deed.stands() && slices.Contains(w.Waived, o.What):
		w.harm("%s was waived, and then charged", o.What)
	case o.Deed.stands() && thing != nil:
		w.harm("%s has happened twice", o.What)
	case o.Deed.stands():
		w.Standing[o.What] = &Thing{Key: key, SetUp: o.Deed != Create || strings.HasSuffix(o.What, network)}
	case o.Deed == SetUp && thing == nil:
		w.harm("the server %s is missing for its set-up", o.What)
	case o.Deed == SetUp:
		thing.SetUp = true
	case o.Deed == Enter && w.Locks[o.What]:
		w.harm("two runs are in %s at once", o.What)
	case o.Deed == Lock, o.Deed == Enter:
		w.Locks[o.What] = true
	case o.Deed == Unlock:
		delete(w.Locks, o.What)
	case o.Deed == Work && !w.Locks[o.What]:
		w.harm("work was done without the lock %s", o.What)
	case o.Deed == GiveUp:
		w.harm("%s was given up: by the handler of a bug in a run that could go on, or by a claim that was withdrawn", o.What)
	case o.Deed == Close:
		for _, t := range w.Standing {
			t.Final = true
		}
	}
}

func (w *World) takeBack(o Order, key string) {
	if o.Deed == Lock {
		delete(w.Locks, o.What)
	}
	thing := w.Standing[o.What]
	if thing == nil || thing.Key != key {
		return
	}
	if thing.Final {
		w.harm("%s was taken back, though it was final", o.What)
	}
	if server, is := strings.CutSuffix(o.What, network); is && w.Standing[server] != nil {
		w.harm("the network of %s was deleted before that server", server)
	}
	delete(w.Standing, o.What)
}

// HasNetwork reports whether a server lives in a network of its own.
func (w *World) HasNetwork(server string) bool { return w.Standing[server+network] != nil }
