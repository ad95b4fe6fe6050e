package live

// moves yields the states that can follow s.
func (s *state) moves(m Mutant, yield func(move string, failure bool, next state)) {
	move := func(name string, enabled bool, change func(*state)) {
		if next := *s; enabled {
			change(&next)
			yield(name, false, next)
		}
	}
	fail := func(name string, enabled bool, change func(*state)) {
		if next := *s; enabled && s.failures > 0 {
			next.failures--
			change(&next)
			yield(name, true, next)
		}
	}
	running, settled := s.step <= steps && s.shown <= pieces, s.written == s.committed

	move("show", running && s.shown < pieces && settled, func(s *state) { s.show(s.attempt); s.shown++ })
	move("record", running && s.shown == pieces, (*state).record)
	move("commit", !settled, func(s *state) { s.committed = s.written })
	move("end", s.shown > pieces, func(s *state) { s.end(m) })
	move("zombie", s.zombie > 0 && m == ZombieShows, func(s *state) { s.show(s.zombie); s.zombie = 0 })

	move("poll", s.phase == polls && s.board != s.view.board, func(s *state) { s.look(m == LogFirst) })
	move("read", s.phase == reads, func(s *state) { s.look(m != LogFirst) })
	move("publish", s.phase == awaitsCommit && (settled || s.taken.log == s.committed || m == BeforeCommit), func(s *state) {
		if m == StaleFeed {
			s.past = s.view
		}
		s.view, s.taken, s.phase = s.taken, view{}, polls
	})
	if next := *s; next.update(m, s.view) {
		yield("update", false, next)
	}

	fail("the try fails", running && s.shown > 0, func(s *state) {
		if s.again(); m != KeptAtRetry {
			s.clear()
		}
	})
	fail("the component dies", running && s.shown > 0, func(s *state) { s.zombie = s.attempt; s.again(); s.clear() })
	fail("the keeper changes", true, func(s *state) { s.changeLeader(m) })
	fail("all crash", running && settled, func(s *state) { s.again(); s.clear(); s.changeLeader(m) })
	fail("reconnect", m == StaleFeed, func(s *state) { s.update(m, s.past) })
	fail("purge", s.shown == 0 && settled && s.written.id != 0, func(s *state) {
		if s.written, s.committed, s.purged = (log{}), (log{}), true; m != SilentPurge {
			s.board.mark = s.draw()
		}
	})
}

func (s *state) draw() int8 { s.counter++; return s.counter }

func (s *state) show(attempt int8) {
	if s.board.number == 0 {
		s.board.number = s.draw()
	}
	s.board.text += digit(attempt)
}

func (s *state) clear() { s.board.number, s.board.text = 0, "" }

func (s *state) again() { s.attempt, s.shown = s.attempt+1, 0 }

func (s *state) record() {
	if s.written.id == 0 {
		s.written.id = s.attempt
	}
	s.written.entries += digit(s.attempt)
	s.board.mark, s.shown = s.draw(), pieces+1
}

// end follows the record of a step, and need not wait for its commit.
func (s *state) end(m Mutant) {
	if m != KeptAtEnd || s.step < steps {
		s.clear()
	}
	if s.again(); s.step == 1 {
		s.firstAttempt = s.attempt
	}
	s.step++
}

// changeLeader loses the records that are not committed, the board, and the feed's round. A worker
// that still runs its attempt shows its text again.
func (s *state) changeLeader(m Mutant) {
	if s.written != s.committed {
		if s.shown <= pieces {
			s.step--
		}
		if s.step == 1 {
			s.firstAttempt = 0
		}
		s.again()
		s.clear()
	}
	s.written, s.phase, s.taken = s.committed, polls, view{}
	if m == SameNumbers {
		s.counter = 0
	}
	if s.board.text != "" {
		s.board.number = s.draw()
	}
	if m != SameNumbers {
		s.board.mark = s.draw()
	}
}

// look takes one half of a view.
func (s *state) look(atLog bool) {
	if s.phase++; atLog {
		s.taken.log = s.written
	} else {
		s.taken.board = s.board
	}
}

// update gives the reader its next update from a view, and reports whether there is one.
func (s *state) update(m Mutant, v view) bool {
	c := &s.cursor
	switch n := len(c.entries); {
	case n > len(v.entries) || n > 0 && c.id != v.id && m != NoLogID:
		if c.log, s.entries = (log{}), ""; !s.purged {
			s.fault = "Prefix"
		}
	case n < len(v.entries):
		c.log, s.entries = log{v.id, v.entries[:n+1]}, s.entries+v.entries[n:n+1]
	case c.text != "" && c.number != v.number:
		if c.board = (board{}); m != ResetOmitted {
			s.text = ""
		}
	case len(c.text) < len(v.text):
		s.text += v.text[len(c.text):]
		c.number, c.text = v.number, v.text
	default:
		return false
	}
	return true
}
