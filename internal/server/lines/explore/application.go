package explore

import (
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/server/lines"
)

// patience is how long, in real time, code that neither ends nor waits for Pawl has the turn.
// It may wait for another method by its own means.
const patience = 5 * time.Second

// mostSilences is the number of silences of that length, in a row, after which a run has failed.
const mostSilences = 12

var (
	errSilent  = errors.New("the scenario does not end: code of the application has been silent for a minute")
	errBlocked = fmt.Errorf("%w, and blocks its event loop", errSilent)
)

// application is the connection to the application. Its goroutines and channels are outside
// of the bubbles, so virtual time stands still while a bubble waits for them.
type application struct {
	lines.Conn
	ask chan struct{}
	got chan received

	unbounded bool            // see Options.Unbounded
	silences  int             // since the last message
	awaited   map[string]bool // see parties.rest
}

type received struct {
	m   *lines.Message
	err error
}

// newApplication starts goroutines that end with the process.
func newApplication(conn lines.Conn, patience time.Duration) *application {
	a := &application{Conn: conn, ask: make(chan struct{}), got: make(chan received), awaited: map[string]bool{}}
	in := make(chan received)
	go func() {
		for {
			m, err := conn.Receive()
			in <- received{m, err}
		}
	}()
	go func() {
		for range a.ask {
			select {
			case r := <-in:
				a.got <- r
			case <-time.After(patience):
				a.got <- received{}
			}
		}
	}()
	return a
}

// next returns the next message, or nil if there is none within patience. In the end it returns errSilent.
func (a *application) next() (*lines.Message, error) {
	a.ask <- struct{}{}
	r := <-a.got
	if a.silences++; r.m != nil || r.err != nil {
		a.silences = 0
	} else if a.silences >= mostSilences && !a.unbounded {
		return nil, errSilent
	}
	return r.m, r.err
}

// until passes messages to take until one has the op, which it returns.
func (a *application) until(op string, take func(*lines.Message)) (*lines.Message, error) {
	for {
		switch m, err := a.next(); {
		case errors.Is(err, errSilent):
			return nil, errBlocked
		case err != nil || m != nil && m.Op == op:
			return m, err
		case m != nil:
			take(m)
		}
	}
}
