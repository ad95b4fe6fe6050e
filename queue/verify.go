package queue

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"
)

// Report is the result of Verify.
type Report struct {
	Dir      string        `json:"dir"`
	Cycles   []CycleReport `json:"cycles"`
	Entries  int64         `json:"entries"`
	Bytes    int64         `json:"bytes"` // in use, with headers
	First    Index         `json:"first"` // 0: none
	Last     Index         `json:"last"`
	Problems []Problem     `json:"problems"`
	// Appending reports whether a process has the queue open for appending;
	// Holder describes it. Entries that it writes during the check may look like
	// a torn tail.
	Appending bool           `json:"appending"`
	Holder    Holder         `json:"holder"`
	Positions []PositionInfo `json:"positions"`
	// Torn lists the files with bytes that Open, Repair and SetAside have set aside.
	Torn []string `json:"torn"`
}

// CycleReport is one cycle's part of a Report.
type CycleReport struct {
	Number  uint32    `json:"number"`
	Entries uint32    `json:"entries"`
	Used    int64     `json:"used"`    // bytes up to the last whole entry
	Length  int64     `json:"length"`  // bytes, of the file
	Payload int64     `json:"payload"` // bytes
	Batches int64     `json:"batches"` // number of batches with more than one entry
	Padding int64     `json:"padding"` // bytes of abandoned slots
	Notes   int64     `json:"notes"`   // number of notes of replication; Entries includes them
	Lost    int64     `json:"lost"`    // number of entries given up by Repair; Entries includes them
	Over    bool      `json:"over"`    // the cycle has an end entry
	Sealed  bool      `json:"sealed"`
	Created time.Time `json:"created"`
	Flushed int64     `json:"flushed"` // known to be flushed below this offset
}

// Problem is a fault that Verify has found.
type Problem struct {
	Path   string `json:"path"`
	Cycle  uint32 `json:"cycle"`
	Offset int64  `json:"offset"`
	Index  Index  `json:"index"`
	Reason string `json:"reason"`
	// Torn means that the fault is behind everything known to be flushed, so that
	// the next Open sets it aside. Hint means that it affects no entry: the
	// faulty part is made again or ignored. Any other problem is damage, for
	// which Open or reading returns an error.
	Torn bool `json:"torn"`
	Hint bool `json:"hint"`
}

// Damaged reports whether there is a problem other than a torn tail or a hint.
func (r *Report) Damaged() bool {
	return slices.ContainsFunc(r.Problems, func(p Problem) bool { return !p.Torn && !p.Hint })
}

// Verify reads and checks every byte of the queue in dir; it writes nothing. It
// returns an error if it could not read the queue; the faults that it finds are
// in the report.
func Verify(dir string, o CheckOptions) (Report, error) {
	o.fill()
	r := Report{Dir: dir}
	d, err := openDir(o.FS, dir, false, o.AnyFileSystem)
	if err != nil {
		return r, fmt.Errorf("verify queue %s: %w", dir, err)
	}
	v := verifier{dir: d, r: &r, o: &o}
	if err := errors.Join(v.run(), d.Close()); err != nil {
		return r, fmt.Errorf("verify queue %s: %w", dir, err)
	}
	return r, nil
}

type verifier struct {
	dir     Dir
	r       *Report
	o       *CheckOptions
	stopped int // number in r.Cycles of the cycle in which the queue ends; -1: none so far
	// duplicate is set if it ends there because its files were copied while it was in use.
	duplicate bool
}

func (v *verifier) run() error {
	held, by, err := v.dir.Locked(lockName)
	if err != nil {
		return fmt.Errorf("check the lock: %w", err)
	}
	if v.r.Appending = held; held {
		v.r.Holder = parseHolder(by)
	}
	names, err := v.dir.List()
	if err != nil {
		return fmt.Errorf("list queue directory: %w", err)
	}
	var cycles []uint32
	for _, name := range names {
		if c, ok := parseCycleName(name); ok {
			cycles = append(cycles, c)
		} else if strings.HasPrefix(name, tornPrefix) {
			v.r.Torn = append(v.r.Torn, name)
		}
	}
	if len(cycles) == 0 {
		return errNoQueue
	}
	slices.Sort(cycles)
	v.stopped = -1
	for i, c := range cycles {
		if i > 0 && c != cycles[i-1]+1 {
			v.problem(cycles[i-1]+1, 0, 0, "the file is missing", false)
		}
		if err := v.cycle(c); err != nil {
			return err
		}
		v.o.Progress(int64(i+1), int64(len(cycles)))
	}
	return v.positions()
}

// positions checks the files of the positions.
func (v *verifier) positions() error {
	infos, err := positions(v.dir, v.r.Dir)
	if err != nil {
		return fmt.Errorf("list positions: %w", err)
	}
	v.r.Positions = infos
	for _, p := range infos {
		name := p.Name + positionSuffix
		st, err := openPosition(v.dir, v.r.Dir, name, false)
		switch {
		case isMissing(err):
		case err != nil:
			v.r.Problems = append(v.r.Problems, Problem{Path: v.r.Dir + "/" + name, Reason: err.Error()})
		case st.torn:
			v.hint(name, 0, slotOffset(st.newest+1), "a slot has a wrong checksum: the position may be an older one")
		}
	}
	return nil
}

func (v *verifier) hint(name string, cycle uint32, off int64, reason string) {
	v.r.Problems = append(v.r.Problems, Problem{Path: v.r.Dir + "/" + name, Cycle: cycle, Offset: off, Reason: reason, Hint: true})
}

// hints checks the parts of a cycle that are not entries.
func (v *verifier) hints(s *segment, f File, st stamp, size int64) error {
	b := make([]byte, dataStart)
	if n, err := f.ReadAt(b, 0); n < len(b) {
		if errors.Is(err, io.EOF) {
			err = nil // the check of the entries reports it
		}
		return err
	}
	// The header is decoded again: the appender may have sealed the cycle since openCycle.
	if h, err := decodeHeader(b); err == nil && h.stamp.state == stampNone && !allZero(b[stampOffset:headerBytes]) {
		v.hint(s.name, s.cycle, stampOffset, "the seal has a wrong checksum")
	}
	if !allZero(b[headerBytes:]) {
		v.hint(s.name, s.cycle, headerBytes, "unused bytes of the header page are not zero")
	}
	if st.state != stampSealed {
		return nil
	}
	index := storedIndex(f, s, st)
	if st.indexLen > 0 && index == nil {
		v.hint(s.name, s.cycle, st.used, "the sparse index has a wrong checksum: look-ups begin at the front of the cycle")
	}
	if end := st.used + int64(st.indexLen)*8; size != end {
		v.hint(s.name, s.cycle, min(size, end), fmt.Sprintf("the file has %d bytes, according to its seal it should have %d", size, end))
	}
	return nil
}

func allZero(b []byte) bool {
	for ; len(b) > len(zeros); b = b[len(zeros):] {
		if !bytes.Equal(b[:len(zeros)], zeros[:]) {
			return false
		}
	}
	return bytes.Equal(b, zeros[:len(b)])
}

func (v *verifier) problem(cycle uint32, off int64, i Index, reason string, torn bool) {
	v.r.Problems = append(v.r.Problems, Problem{
		Path: v.r.Dir + "/" + cycleName(cycle), Cycle: cycle, Offset: off, Index: i, Reason: reason, Torn: torn,
	})
}

func (v *verifier) cycle(c uint32) error {
	s, f, h, err := openCycle(v.dir, v.r.Dir, c, false)
	if corrupt, ok := errors.AsType[*CorruptError](err); ok {
		v.problem(c, corrupt.Offset, corrupt.Index, corrupt.Reason, false)
		return nil
	}
	if isMissing(err) {
		return nil // released in the meantime
	}
	if err != nil {
		return err
	}
	err = v.entries(s, f, h)
	return errors.Join(err, f.Close())
}

func (v *verifier) entries(s *segment, f File, h cycleHeader) error {
	size, err := f.Size()
	if err != nil {
		return fmt.Errorf("get the size of cycle %s: %w", s.name, err)
	}
	cr := CycleReport{Number: s.cycle, Length: size, Sealed: s.sealed.Load(), Created: s.created}
	sc := s.scanner(f)
	inBatch := false
	if err := v.hints(s, f, h.stamp, size); err != nil {
		return fmt.Errorf("read cycle %s: %w", s.name, err)
	}
	end, err := sc.walk(func(_ int64, _ uint32, e entry, p []byte) error {
		switch {
		case e.kind() == kindPad:
			cr.Padding += e.size()
			return nil
		case e.kind() == kindMeta && (len(p) == 0 || p[0] == metaLost):
			cr.Lost++
		case e.kind() == kindMeta:
			cr.Notes++
		}
		cr.Payload += int64(len(p))
		if e.more() && !inBatch {
			cr.Batches++
		}
		inBatch = e.more()
		return nil
	})
	if err != nil {
		return fmt.Errorf("scan cycle %s: %w", s.name, err)
	}
	cr.Entries, cr.Used, cr.Over = end.seq, end.off, end.over
	cr.Flushed = max(end.mark, h.stamp.used)
	at := NewIndex(s.cycle, end.seq)
	switch {
	case end.over && cr.Sealed && h.stamp.count != end.seq:
		v.problem(s.cycle, end.off, at, fmt.Sprintf("the seal counts %d entries, there are %d", h.stamp.count, end.seq), false)
	case !end.over:
		rest, err := sc.rest(end.off, f.NextData)
		if err != nil {
			return fmt.Errorf("scan cycle %s: %w", s.name, err)
		}
		cr.Flushed = max(cr.Flushed, rest.mark)
		if v.duplicate, err = s.endsAsDuplicate(f, end, rest); err != nil {
			return fmt.Errorf("read cycle %s: %w", s.name, err)
		}
		switch {
		case end.reason == "" && rest.end > 0:
			end.reason = "there is no entry here, but there are bytes behind it"
		case end.reason == "" && end.off < cr.Flushed:
			end.reason = "entries are missing"
		}
		if end.reason != "" {
			v.problem(s.cycle, end.off, at, end.reason, end.off >= cr.Flushed || v.duplicate)
		}
	}
	v.add(cr, end)
	return nil
}

// add adds a cycle to the report. Entries behind the place where the queue ends do not count.
func (v *verifier) add(cr CycleReport, end stop) {
	r := v.r
	if v.stopped >= 0 && (cr.Entries > 0 || end.over) {
		was := r.Cycles[v.stopped]
		// Whether the earlier end was flushed depends on the marks in this cycle.
		v.problem(was.Number, was.Used, NewIndex(was.Number, was.Entries), "the cycle has no end entry, but the next one has entries", cr.Flushed == 0 || v.duplicate)
		v.stopped = -1
	}
	r.Cycles = append(r.Cycles, cr)
	if !end.over && v.stopped < 0 {
		v.stopped = len(r.Cycles) - 1
	}
	r.Entries += int64(cr.Entries)
	r.Bytes += cr.Used
	if cr.Entries > 0 {
		if r.First == 0 {
			r.First = NewIndex(cr.Number, 0)
		}
		r.Last = NewIndex(cr.Number, cr.Entries-1)
	}
}

// Entry is one message of a queue.
type Entry struct {
	Index   Index
	Offset  int64 // in the file of its cycle
	Payload []byte
}

// Entries yields the present entries in order, from an index on (0: the first).
// The payload is valid until the next step. It ends after an error, unless that
// is a *LostError, after which it continues.
func (q *Queue) Entries(from Index) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		t := q.NewTailer(from)
		defer t.Close()
		for {
			i, p, ok, err := t.TryNext()
			if lost, ok := errors.AsType[*LostError](err); ok {
				if !yield(Entry{Index: lost.Index}, err) {
					return
				}
				continue
			}
			if err != nil {
				yield(Entry{}, err)
				return
			}
			if !ok {
				return
			}
			if !yield(Entry{Index: i, Offset: t.c.off - entrySize(len(p)), Payload: p}, nil) {
				return
			}
		}
	}
}

// Stats is a summary of an open queue.
type Stats struct {
	Cycles  int   `json:"cycles"`
	Sealed  int   `json:"sealed"`
	Entries int64 `json:"entries"`
	Bytes   int64 `json:"bytes"` // in use
	First   Index `json:"first"`
	Last    Index `json:"last"`
	Durable Index `json:"durable"`
}

// Stats returns a summary. It reads entries only in the unsealed cycles of a read-only queue.
func (q *Queue) Stats() Stats {
	s := Stats{First: q.First(), Last: q.lastHeld(), Durable: q.Durable()}
	for _, c := range q.Cycles() {
		s.Cycles++
		if c.Sealed {
			s.Sealed++
		}
		s.Entries += int64(c.Entries)
		s.Bytes += c.Bytes
	}
	return s
}
