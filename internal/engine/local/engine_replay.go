package local

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// replay applies the records behind a position.
func (e *Engine) replay(from engine.Position) error {
	if e.trace != nil {
		if err := e.trace.traceable(from); err != nil {
			return err
		}
	}
	if from != 0 {
		from++
	}
	t := e.log.NewTailer(queue.Index(from))
	defer t.Close()
	f := e.mu.flow
	for {
		i, b, ok, err := t.TryNext()
		if err != nil {
			return fmt.Errorf("read journal: %w", err)
		}
		if !ok {
			break
		}
		if err := e.replayOne(b, engine.Position(i)); err != nil {
			return err
		}
	}
	if f.Importing != nil {
		return errHalfImport
	}
	if f.App != "" && f.App != e.set.App {
		return fmt.Errorf("the data belongs to the application %q, not %q; name another directory, topic or schema", f.App, e.set.App)
	}
	e.last.Store(uint64(f.Last))
	return e.checkShard()
}

// replayOne applies a record, unless the parameter skip_records names it.
func (e *Engine) replayOne(b []byte, at engine.Position) (err error) {
	if e.mu.isBroken() { // a standby has met the record just before its take-over
		return unavailable(e.Err())
	}
	if len(e.set.skipRecords) > 0 && slices.Contains(e.set.skipRecords, nameOfRecord(b, at)) {
		e.set.Logger.Warn("local engine: the parameter skip_records gives up " + e.describeRecord(b, at))
		e.mu.flow.Last, e.hasSkipped = at, true
		return nil
	}
	defer func() {
		if v := recover(); v != nil {
			place := "the last record of the journal"
			if e.log.Last() > queue.Index(at) {
				place = "followed by further records"
			}
			err = unavailable(e.endBy(bug.Of(v), fmt.Sprintf("the replay of %s, which is %s", e.describeRecord(b, at), place), nil))
		}
	}()
	if e.trace != nil {
		if err := e.traceReplayed(b, at); err != nil {
			return err
		}
	}
	e.noteMentions(at, b)
	e.saver.bytes += e.mu.flow.Parts.TakeCost()
	e.countUnsaved(len(b))
	return e.mu.flow.ReplayRecord(b, at)
}

// saveSkipped makes a checkpoint behind the skipped records, so that neither a backup nor the next opening applies them.
func (e *Engine) saveSkipped() error {
	if !e.hasSkipped {
		return nil
	}
	return e.checkpoint()
}

// nameOfRecord has a checksum, since another shard or restored data have another record at the same position.
func nameOfRecord(b []byte, at engine.Position) string {
	return fmt.Sprintf("%d-%08x", at, crc32.ChecksumIEEE(b))
}

var recordNames = regexp.MustCompile(`^\d+-[0-9a-f]{8}(,\d+-[0-9a-f]{8})*$`)

func readSkipRecords(s *settings, v string) error {
	if !recordNames.MatchString(v) {
		return fmt.Errorf("%q names no records: copy each name from the engine's error, such as 4294967301-9f3a12bc, with commas between", v)
	}
	s.skipRecords = strings.Split(v, ",")
	return nil
}

// mostDescribed bounds the requests and invocations in the description of a record.
const mostDescribed = 5

// describeRecord names a record, and the work that it is about. The flow may be half changed. mu is held, or the engine is being opened.
func (e *Engine) describeRecord(b []byte, at engine.Position) (text string) {
	defer func() { _ = recover() }() // the bug may be in a decoder
	text = "record " + nameOfRecord(b, at)
	var subjects []string
	for d := (record.Decoder{Rest: b}); d.Next() && len(subjects) < mostDescribed; {
		if s := e.mu.flow.SubjectOf(d.Field, d.Body); s != "" && !slices.Contains(subjects, s) {
			subjects = append(subjects, s)
		}
	}
	if subjects == nil {
		return text
	}
	return text + " with " + strings.Join(subjects, " and ")
}
