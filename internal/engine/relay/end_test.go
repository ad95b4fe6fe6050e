package relay

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
)

// The model has two ends and a bus, which loses the segments that a failed connection has not sent or received. It explores all
// orders of writes, reads, sends, deliveries and up to two failures.

type fault string

const (
	noFault      fault = ""
	noRepetition fault = "a node that has connected again does not repeat its bytes"
	noRequest    fault = "it does not ask for a repetition"
	gapsAccepted fault = "data behind a gap are taken"
	ackOnArrival fault = "bytes are acknowledged before they are read"
)

var modelTexts = [2]string{"abc", "x"}

const modelWindow = 2

type model struct {
	ends     [2]*end
	flying   [2][]segment // to each end
	down     [2]bool
	written  [2]int
	got      [2]string
	failures int
}

func (m *model) clone() *model {
	c := *m
	for i, e := range m.ends {
		x := *e
		x.unacked, x.unread = *bytes.NewBuffer(bytes.Clone(e.unacked.Bytes())), *bytes.NewBuffer(bytes.Clone(e.unread.Bytes()))
		c.ends[i], c.flying[i] = &x, slices.Clone(m.flying[i])
	}
	return &c
}

func (m *model) key() string {
	var b []byte
	bit := func(bits ...bool) {
		for _, x := range bits {
			b = append(b, flag(1, x))
		}
	}
	for i, e := range m.ends {
		b = append(b, byte(e.unacked.Len()), byte(e.acked), byte(e.sent), byte(e.unread.Len()), byte(e.received), byte(e.told), byte(m.written[i]), byte(len(m.got[i])), byte(len(m.flying[i])))
		bit(e.closed, e.finished, e.ended, e.owes, e.asks, m.down[i])
		for _, s := range m.flying[i] {
			b = append(b, byte(s.offset), byte(s.ack), byte(len(s.data)))
			bit(s.again, s.last)
		}
	}
	return string(append(b, byte(m.failures)))
}

// moves returns the states that follow without a further failure, and those after one.
func (m *model) moves(f fault) (calm, troubled []*model) {
	for i := range 2 {
		try := func(list *[]*model, move func(n *model, e *end) bool) {
			if n := m.clone(); move(n, n.ends[i]) {
				*list = append(*list, n)
			}
		}
		try(&calm, func(n *model, e *end) bool {
			if n.written[i] == len(modelTexts[i]) {
				return false
			}
			e.unacked.WriteByte(modelTexts[i][n.written[i]])
			n.written[i]++
			return true
		})
		try(&calm, func(n *model, e *end) bool {
			b := make([]byte, 1)
			size := e.read(b)
			n.got[i] += string(b[:size])
			return size > 0
		})
		try(&calm, func(n *model, e *end) bool { // end 0 hangs up when it has its answer
			done := i == 0 && !e.closed && n.written[0] == len(modelTexts[0]) && n.got[0] == modelTexts[1]
			if done {
				e.close()
			}
			return done
		})
		try(&calm, func(n *model, e *end) bool {
			s, due := e.next(1)
			if s.data = bytes.Clone(s.data); f == ackOnArrival {
				s.ack = e.received
			}
			if !n.down[1-i] {
				n.flying[1-i] = append(n.flying[1-i], s)
			}
			return due && !n.down[i] && len(n.flying[1-i]) <= 3
		})
		try(&calm, func(n *model, e *end) bool {
			if len(n.flying[i]) == 0 {
				return false
			}
			s := n.flying[i][0]
			if n.flying[i] = n.flying[i][1:]; f == gapsAccepted {
				s.offset = min(s.offset, e.received)
			}
			e.take(s)
			return true
		})
		try(&calm, func(n *model, e *end) bool {
			sent, wasDown := e.sent, n.down[i]
			e.reconnected()
			if n.down[i] = false; f == noRepetition {
				e.sent = sent
			}
			e.asks = f != noRequest
			return wasDown
		})
		for kept := range len(m.flying[1-i]) + 1 {
			try(&troubled, func(n *model, _ *end) bool {
				n.down[i], n.flying[i], n.flying[1-i] = true, nil, n.flying[1-i][:kept]
				n.failures++
				return !m.down[i] && (n.failures == 1 || n.failures == 2 && !testing.Short())
			})
		}
	}
	return calm, troubled
}

// explore returns the first violation, and the number of states.
func explore(f fault) (string, int) {
	seen, todo := map[string]bool{}, []*model{{ends: [2]*end{{window: modelWindow}, {window: modelWindow}}}}
	for len(todo) > 0 {
		m := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		calm, troubled := m.moves(f)
		for i, e := range m.ends {
			switch want := modelTexts[1-i]; {
			case len(m.got[i]) > len(want) || m.got[i] != want[:len(m.got[i])]:
				return fmt.Sprintf("end %d has read %q", i, m.got[i]), len(seen)
			case e.unread.Len() > modelWindow:
				return fmt.Sprintf("end %d holds %d unread bytes", i, e.unread.Len()), len(seen)
			case len(calm) == 0 && (m.got[i] != want || !e.over()):
				return fmt.Sprintf("nothing moves, and end %d has read %q", i, m.got[i]), len(seen)
			}
		}
		for _, n := range append(calm, troubled...) {
			if key := n.key(); !seen[key] {
				seen[key], todo = true, append(todo, n)
			}
		}
	}
	return "", len(seen)
}

func TestEveryByteArrivesOnceAndInOrder(t *testing.T) {
	violation, states := explore(noFault)
	if t.Logf("%d states", states); violation != "" {
		t.Error(violation)
	}
}

func TestDeliberateFaultsAreRefuted(t *testing.T) {
	for _, f := range []fault{noRepetition, noRequest, gapsAccepted, ackOnArrival} {
		if violation, _ := explore(f); violation == "" {
			t.Errorf("the model does not notice that %s", f)
		}
	}
}
