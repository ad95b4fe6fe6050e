// Package chunks is a model of the life of one chunk of a large value (decision 257). It explores every order of a writer, the
// commits, the checkpoints, the sweep and a backup, with a crash of the leader at every point. A crash loses the uncommitted records.
//
// The chunk's data are in a pack, and its entry is in the ledger. A record makes an owner of the chunk, and a later one ends that owner.
// Any time may pass between two steps, so no rule may rely on the time for which the sweep spares a chunk. The properties are:
//
//   - NothingLost: a chunk with a committed owner can be read.
//   - BackupIsWhole: a backup that has an owner can read the chunk.
//   - NoOrphan: when nothing can move, the entry and the data are gone.
package chunks

import "github.com/pawl-go/pawl/internal/spec/model"

// The deliberate faults.
const (
	EntryFirst      model.Mutant = "the entry is recorded before the data are flushed"
	Unchecked       model.Mutant = "a record does not check that its chunks exist"
	Unpinned        model.Mutant = "the sweep may come between that check and the record"
	IndexTrusted    model.Mutant = "the sweep ignores the records behind the checkpoint"
	ReplayUnnoted   model.Mutant = "the next leader does not note the references in the records that it replays"
	RemovedEarly    model.Mutant = "a pack is removed before the deletion is committed"
	RemovedInBackup model.Mutant = "a pack is removed during a backup"
	OwnersOnly      model.Mutant = "only the end of an owner makes a chunk due"
	PackUnlisted    model.Mutant = "a pack without entries is never reviewed"
)

// Mutants lists all of them.
var Mutants = []model.Mutant{EntryFirst, Unchecked, Unpinned, IndexTrusted, ReplayUnnoted, RemovedEarly, RemovedInBackup, OwnersOnly, PackUnlisted}

// journal is the effect of the records up to some point.
type journal struct {
	hasEntry, hasOwner bool
	hadEntry, hadOwner bool
	isMentioned        bool // by a record behind the checkpoint
}

// The phases of the writer, in their order.
const (
	writes int8 = iota
	flushes
	enters
	awaitsCommit
	checks
	records
	ended
)

// State is a state of the model.
type State struct {
	crashes int8

	written, committed journal
	data, flushed      bool // the pack has the chunk
	writer             int8
	isPinned, isNoted  bool // in the leader's memory
	isDue              bool // the index of the last checkpoint has the chunk without an owner

	backups int8
	backup  journal // the moment of the backup that is under way
	copies  bool
}

// Start returns the first state, for a number of crashes.
func Start(crashes int8) State { return State{crashes: crashes, backups: 1} }

// Steps implements model.Model.
func (s State) Steps(m model.Mutant, step func(string, State)) {
	rule := model.Rules(s, step)
	s.writerSteps(m, rule)
	isCommitted := s.written == s.committed
	rule("commit", !isCommitted, func(s *State) { s.committed = s.written })
	rule("the owner ends", s.written.hasOwner, func(s *State) { s.written.hasOwner = false })

	isDue := s.written.hasEntry && !s.written.hasOwner && (s.written.hadOwner || m != OwnersOnly)
	rule("checkpoint", isCommitted && (s.isDue != isDue || s.written.isMentioned), func(s *State) {
		s.isDue, s.isNoted, s.written.isMentioned, s.committed.isMentioned = isDue, false, false, false
	})
	isSpared := s.isPinned || s.isNoted && m != IndexTrusted
	rule("sweep", s.isDue && s.written.hasEntry && !isSpared, func(s *State) { s.written.hasEntry = false })

	isOpen := s.writer == flushes || s.writer == enters
	isEmpty := !s.written.hasEntry && (isCommitted || m == RemovedEarly) && (s.written.hadEntry || m != PackUnlisted)
	rule("remove the pack", s.data && !isOpen && isEmpty && (!s.copies || m == RemovedInBackup), func(s *State) { s.data, s.flushed = false, false })

	rule("begin a backup", s.backups > 0 && isCommitted, func(s *State) { s.backups, s.backup, s.copies = 0, s.written, true })
	rule("end the backup", s.copies, func(s *State) { s.backup, s.copies = journal{}, false })
	rule("crash", s.crashes > 0, func(s *State) { s.crash(m) })
}

func (s State) writerSteps(m model.Mutant, rule func(string, bool, func(*State))) {
	rule("write", s.writer == writes, func(s *State) {
		if s.isPinned = true; s.written.hasEntry { // an equal chunk is stored already
			s.writer, s.isPinned = awaitsCommit, false
		} else {
			s.data, s.writer = true, flushes
		}
	})
	rule("flush", s.data && !s.flushed, func(s *State) { s.flushed = true })
	rule("the flush returns", s.writer == flushes && (s.flushed || m == EntryFirst), func(s *State) { s.writer = enters })
	rule("enter", s.writer == enters, func(s *State) {
		s.written.hasEntry, s.written.hadEntry, s.writer, s.isPinned = true, true, awaitsCommit, false
		s.written.isMentioned, s.isNoted = true, true
	})
	rule("the writer hears of it", s.writer == awaitsCommit && s.written == s.committed, func(s *State) { s.writer = checks })
	rule("check", s.writer == checks, func(s *State) {
		if s.writer = ended; s.written.hasEntry || m == Unchecked { // else the record is refused
			s.writer, s.isPinned = records, m != Unpinned
		}
	})
	rule("record", s.writer == records, func(s *State) {
		s.written.hasOwner, s.written.hadOwner, s.writer, s.isPinned = true, true, ended, false
		s.written.isMentioned, s.isNoted = true, true
	})
	rule("the writer dies", s.writer == writes || s.writer == checks, func(s *State) { s.writer = ended })
}

// crash lets the writer repeat its unanswered call at the next leader.
func (s *State) crash(m model.Mutant) {
	s.crashes--
	s.written, s.data = s.committed, s.flushed
	s.isPinned, s.isNoted = false, s.written.isMentioned && m != ReplayUnnoted
	s.backup, s.copies = journal{}, false
	switch {
	case s.writer < checks:
		s.writer = writes
	case s.writer == records:
		s.writer = checks
	}
}

// Violation implements model.Model.
func (s State) Violation() string {
	switch {
	case s.committed.hasOwner && (!s.committed.hasEntry || !s.data):
		return "NothingLost"
	case s.backup.hasOwner && !s.data:
		return "BackupIsWhole"
	}
	return ""
}

// Done implements model.Model. Any other state without a step violates NoOrphan.
func (s State) Done() bool { return s.writer == ended && !s.committed.hasEntry && !s.data }
