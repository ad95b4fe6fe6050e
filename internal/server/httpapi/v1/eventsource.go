package v1

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// eventLog is the log of a shard, or the application's only one.
type eventLog struct {
	op   engine.Operator // nil if the log cannot have the wanted events
	last engine.Position // its newest record when the request began

	// missing is true if a view with gaps has left the log out. Then last is 0, so that no position of the view skips its events.
	missing bool
}

// eventLogs returns the logs by shard. If the id of an actor is given, only its shard is asked.
func eventLogs(ctx context.Context, s engine.Session, id string) ([]eventLog, error) {
	sessions := shardsOf(s)
	logs := make([]eventLog, len(sessions))
	for shard, s := range sessions {
		if id == "" || (engine.Actor{ID: id}).Shard(len(logs)) == shard {
			logs[shard].op = s.Operator()
		}
	}
	return logs, readLogs(ctx, s, logs, func(ctx context.Context, shard int) error {
		stats, err := logs[shard].op.Stats(ctx)
		logs[shard].last = stats.Last
		return err
	})
}

// readLogs calls read for each log that may have wanted events, and marks the logs that a view with gaps leaves out.
func readLogs(ctx context.Context, s engine.Session, logs []eventLog, read func(ctx context.Context, shard int) error) error {
	var shards []int
	for shard, log := range logs {
		if log.op != nil {
			shards = append(shards, shard)
		}
	}
	err := askShards(ctx, s, shards, read)
	for _, shard := range shards {
		if engine.GapsOf(ctx).Has(shard) {
			logs[shard].missing, logs[shard].last = true, 0
		}
	}
	return err
}

// endOf returns the place behind the newest records.
func endOf(logs []eventLog) eventPlace {
	place := make(eventPlace, len(logs))
	for shard, log := range logs {
		place[shard] = eventPosition{at: log.last, whole: true}
	}
	return place
}

// isRepeated reports whether the first shard has the same event: a worker joins and leaves each shard.
func isRepeated(e *engine.Event, shard int) bool {
	return shard > 0 && (e.Kind == engine.EventJoin || e.Kind == engine.EventLeave || e.Kind == engine.EventLost)
}

// eventSource reads the events of several logs, and keeps the order of each. It merges the events that exist at its opening by their
// times. Later ones are in the order in which they arrive, since a log that is silent does not say when its next event will be.
type eventSource struct {
	readers []*eventReader
	filter  engine.EventFilter
	follows bool          // the readers' tails end, and others are to continue from there
	beat    time.Duration // a reader that follows reports its progress so often

	arrivals  chan arrival // nil until the readers follow
	stop      context.CancelFunc
	following sync.WaitGroup
}

type eventReader struct {
	eventLog
	shard  int
	from   engine.Position // the first record that it is to read
	tail   engine.Tail
	events []engine.Event  // read, and not returned yet
	at     engine.Position // all events up to this record were returned
	ended  bool
}

// arrival is one result of a tail.
type arrival struct {
	from   *eventReader
	events []engine.Event
	at     engine.Position
	err    error
}

// openEventSource returns a source of the events behind a place. Unless it follows, it ends with the last records of the logs.
// A missing log keeps its position, and a source that follows reads it from there when it is back.
func openEventSource(ctx context.Context, logs []eventLog, from eventPlace, f engine.EventFilter, follow bool, beat time.Duration) (*eventSource, error) {
	s := &eventSource{filter: f, beat: beat}
	for shard, log := range logs {
		if log.op != nil {
			s.readers = append(s.readers, &eventReader{eventLog: log, shard: shard, from: from[shard].next(), ended: log.missing})
		}
	}
	s.follows = follow && len(s.readers) > 1 // a single tail need not end
	for _, r := range s.readers {
		if r.missing {
			continue
		}
		if !follow || s.follows {
			f.Until = r.last
		}
		var err error
		if r.tail, err = r.op.Tail(ctx, r.from, f); err != nil {
			s.close()
			return nil, err
		}
	}
	return s, nil
}

func (s *eventSource) close() {
	if s.stop != nil {
		s.stop()
		s.following.Wait()
	}
	for _, r := range s.readers {
		if r.tail != nil {
			r.tail.Close()
		}
	}
}

// advance moves a place behind the records whose events were all returned.
func (s *eventSource) advance(place eventPlace) {
	for _, r := range s.readers {
		if r.at >= place[r.shard].at {
			place[r.shard] = eventPosition{at: r.at, whole: true}
		}
	}
}

// next is engine.Tail.Next, with the shard of the events. It may return none.
func (s *eventSource) next(ctx context.Context) (shard int, events []engine.Event, err error) {
	if s.arrivals == nil {
		if shard, events, err = s.nextByTime(ctx); !s.follows || !errors.Is(err, io.EOF) {
			return shard, events, err
		}
		s.follow(context.WithoutCancel(ctx))
	}
	select {
	case a := <-s.arrivals:
		a.from.at = max(a.from.at, a.at)
		return a.from.shard, a.events, a.err
	case <-ctx.Done():
		return 0, nil, context.Cause(ctx)
	}
}

// nextByTime returns the events of the shard with the oldest one, up to the record that is newer than the event of another shard.
func (s *eventSource) nextByTime(ctx context.Context) (shard int, events []engine.Event, _ error) {
	var first, second *eventReader
	for _, r := range s.readers {
		switch err := r.fill(ctx); {
		case err != nil:
			return 0, nil, err
		case len(r.events) == 0:
		case first == nil || r.events[0].Time.Before(first.events[0].Time):
			first, second = r, first
		case second == nil || r.events[0].Time.Before(second.events[0].Time):
			second = r
		}
	}
	if first == nil {
		return 0, nil, io.EOF
	}
	n := 1
	for all := first.events; n < len(all) && (second == nil || all[n].At == all[n-1].At || !all[n].Time.After(second.events[0].Time)); {
		n++
	}
	events, first.events = first.events[:n], first.events[n:]
	if first.at = events[n-1].At; len(first.events) == 0 {
		first.at = first.tail.At()
	}
	return first.shard, events, nil
}

// fill reads the next events, unless some are left or the tail has ended.
func (r *eventReader) fill(ctx context.Context) (err error) {
	if len(r.events) > 0 || r.ended {
		return nil
	}
	if r.events, err = r.tail.Next(ctx); err != nil && (errors.Is(err, io.EOF) || ctx.Err() != nil) {
		r.at = r.tail.At()
	}
	if r.ended = errors.Is(err, io.EOF); r.ended {
		return nil
	}
	return err
}

// follow starts a goroutine for each log, which reads on behind the reader's tail.
func (s *eventSource) follow(ctx context.Context) {
	s.arrivals = make(chan arrival)
	ctx, s.stop = context.WithCancel(ctx)
	for _, r := range s.readers {
		from := r.at + 1
		if r.missing {
			from = r.from
		}
		s.following.Go(func() {
			err := s.relay(ctx, r, from)
			select {
			case s.arrivals <- arrival{from: r, err: err}:
			case <-ctx.Done():
			}
		})
	}
}

// relay passes on the events of a log until an error.
func (s *eventSource) relay(ctx context.Context, r *eventReader, from engine.Position) error {
	tail, err := r.op.Tail(ctx, from, s.filter)
	if err != nil {
		return err
	}
	defer tail.Close()
	for {
		beat, cancel := context.WithTimeout(ctx, s.beat)
		events, err := tail.Next(beat)
		quiet := beat.Err() != nil
		if cancel(); err != nil && !quiet {
			return err
		}
		select {
		case s.arrivals <- arrival{from: r, events: events, at: tail.At()}:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
