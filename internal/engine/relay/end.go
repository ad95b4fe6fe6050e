package relay

import "bytes"

// end is the state of one end of a stream. It is pure: segments come in and go out, and it knows no time. Offsets count the bytes of
// one direction, and the end of the stream counts as one further byte.
type end struct {
	window int // bounds the bytes that are sent and not acknowledged

	unacked     bytes.Buffer // the bytes from acked on
	acked, sent uint64
	closed      bool // no byte follows those in unacked, and arriving bytes are dropped
	finished    bool // the peer has acknowledged the end

	unread   bytes.Buffer
	received uint64
	told     uint64 // the newest acknowledgement that was sent
	ended    bool   // the end of the peer's bytes has arrived

	owes bool // a segment is due, even without data
	asks bool // the next segment asks the peer to repeat its bytes
}

// segment is what one packet says.
type segment struct {
	offset uint64 // of data
	ack    uint64 // the sender has read all bytes before this offset
	again  bool   // the sender may have missed bytes from ack on
	last   bool   // the stream ends behind data
	data   []byte
}

// ack returns the offset up to which this end needs no repetition. It counts the bytes that were read, and not those that have
// arrived, so that the window also bounds unread.
func (e *end) ack() uint64 {
	if e.ended {
		return e.received
	}
	return e.received - uint64(e.unread.Len())
}

// next returns the next segment to send, with up to limit bytes. Its data are valid until the next call of a method.
func (e *end) next(limit int) (s segment, due bool) {
	s = segment{offset: e.sent, ack: e.ack(), again: e.asks}
	if from := int(e.sent - e.acked); !e.ended && !e.finished && from <= e.unacked.Len() {
		to := min(e.unacked.Len(), from+limit, max(from, e.window))
		s.data, s.last = e.unacked.Bytes()[from:to], e.closed && to == e.unacked.Len()
	}
	if len(s.data) == 0 && !s.last && !e.owes {
		return s, false
	}
	if e.sent += uint64(len(s.data)); s.last {
		e.sent++
	}
	e.told, e.owes, e.asks = s.ack, false, false
	return s, true
}

// take handles a segment of the peer, which may be a repetition. It reports whether bytes have arrived, and whether the peer has read some.
func (e *end) take(s segment) (arrived, freed bool) {
	if s.ack > e.acked && !e.finished {
		n := s.ack - e.acked
		e.finished = n > uint64(e.unacked.Len())
		e.unacked.Next(int(min(n, uint64(e.unacked.Len()))))
		e.acked, e.sent, freed = s.ack, max(e.sent, s.ack), true
	}
	if s.again {
		e.sent, e.owes = e.acked, true // an acknowledgement may be lost too
	}
	// Behind a gap the data are dropped. Only a failed connection makes a gap, and its node asks for a repetition, or makes one.
	behind := s.offset + uint64(len(s.data))
	if s.offset > e.received || behind < e.received || e.ended {
		return false, freed
	}
	if !e.closed {
		e.unread.Write(s.data[e.received-s.offset:])
	}
	arrived, e.received = behind > e.received || s.last, behind
	if s.last {
		e.received, e.ended, e.owes = e.received+1, true, true
	}
	e.noteRead()
	return arrived, freed
}

// read moves bytes that have arrived to b.
func (e *end) read(b []byte) int {
	n, _ := e.unread.Read(b) // the error only says that there are none
	e.noteRead()
	return n
}

// noteRead makes an acknowledgement due before the peer's window is full. Until then the acknowledgements travel with data.
func (e *end) noteRead() { e.owes = e.owes || e.ack()-e.told >= uint64(max(e.window/4, 1)) }

// close ends the stream behind the bytes that were written.
func (e *end) close() {
	e.closed = true
	e.unread.Reset()
	e.noteRead()
}

// reconnected notes that this end's node has a new connection. Messages in both directions may have been lost with the last one.
func (e *end) reconnected() { e.sent, e.asks, e.owes = e.acked, true, true }

// over reports whether this end has nothing more to send.
func (e *end) over() bool { return e.finished && !e.owes || e.ended && !e.owes }

// flushed reports whether all bytes of a closed end, and its end, have been sent once.
func (e *end) flushed() bool { return e.over() || e.sent > e.acked+uint64(e.unacked.Len()) }
