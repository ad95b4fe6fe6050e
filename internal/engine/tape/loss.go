package tape

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// Seen identifies a frame that counted. A process keeps it from one Log to the next, to notice a tape that has
// lost its end: such a tape looks complete to a new reader.
type Seen struct {
	place int64
	head  core.Head
	cycle Cycle // the newest one, as far as it counted
}

// seenJSON is the form in which one process tells another of a frame.
type seenJSON struct {
	Place int64     `json:"place"`
	Head  core.Head `json:"head"`
	Cycle Cycle     `json:"cycle"`
}

// MarshalJSON implements json.Marshaler.
func (s Seen) MarshalJSON() ([]byte, error) { return json.Marshal(seenJSON{s.place, s.head, s.cycle}) }

// UnmarshalJSON implements json.Unmarshaler.
func (s *Seen) UnmarshalJSON(b []byte) error {
	var j seenJSON
	err := json.Unmarshal(b, &j)
	*s = Seen{j.Place, j.Head, j.Cycle}
	return err
}

// Lag returns the number of places of the tape that the log has not read yet.
func (l *Log) Lag(ctx context.Context) (uint64, error) {
	_, next, err := l.tape.Ends(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	return uint64(max(next-l.w.Place(), 0)), err
}

// Seen returns the newest frame that counts; the zero Seen if the log has read none.
func (l *Log) Seen() Seen {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.newestSeen()
}

// newestSeen is Seen. mu is held.
func (l *Log) newestSeen() Seen {
	s := l.seen
	for _, c := range l.cycles {
		if s.head.Tenure != 0 && c.Number == l.counted.Cycle() {
			s.cycle, s.cycle.Entries = c, l.counted.Seq()+1
		}
	}
	return s
}

// Missing returns how many entries this log lacks of the newest cycle that an earlier Log has seen.
func (l *Log) Missing(s Seen) uint32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.cycles {
		if c.Number == s.cycle.Number && c.Tenure == s.cycle.Tenure {
			return s.cycle.Entries - min(c.Entries, s.cycle.Entries)
		}
	}
	return s.cycle.Entries
}

// Has reports whether the tape still has a frame that an earlier Log has seen, or has trimmed it. If the frame is
// lost and no process has claimed the log since, Has appends a frame that shows the loss to every reader
// ([Leader.Lost]).
func (l *Log) Has(ctx context.Context, s Seen) (bool, error) {
	if s == (Seen{}) {
		return true, nil
	}
	l.mu.Lock()
	view, end, newest := l.w.View, l.w.Place(), l.seen
	l.mu.Unlock()
	if s.place < end {
		if has, err := l.holds(ctx, s); has || err != nil {
			return has, err
		}
	}
	if view.Tenure == 0 || view.Tenure != s.head.Tenure && view.Tenure.Number() >= s.head.Tenure.Number() {
		return false, nil
	}
	lost := uint64(max(1, s.place-newest.place))
	if view.Lost >= lost {
		return false, nil
	}
	return false, l.showLoss(ctx, core.Head{Kind: core.Sign, Tenure: view.Tenure, Number: view.Next + lost})
}

// outOfReach is added to the number of a frame that shows a loss to a living leader, which must not reach that number.
const outOfReach = 1 << 40

// ShowEarlierLoss appends a frame that shows a loss to every reader, although a process has claimed the log since.
// That process ceases to be the leader. The frame is void if another claim comes first.
func (l *Log) ShowEarlierLoss(ctx context.Context) error {
	l.mu.Lock()
	view := l.w.View
	l.mu.Unlock()
	return l.showLoss(ctx, core.Head{Kind: core.Sign, Tenure: view.Tenure, Number: view.Next + outOfReach})
}

// atLeast returns the number of missing frames that a gap in the numbers proves.
func atLeast(gap uint64) uint64 {
	if gap > outOfReach/2 {
		return 1
	}
	return gap
}

func (l *Log) holds(ctx context.Context, s Seen) (bool, error) {
	frames, err := l.tape.Read(ctx, s.place)
	if errors.Is(err, ErrTrimmed) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	f, err := decodeFrame(frames[0].Data)
	return err == nil && f.Head == s.head || err != nil && damaged(frames[0].Data), nil // damage is no loss of the end
}

// showLoss appends a frame whose number is too high, and reads the log up to it.
func (l *Log) showLoss(ctx context.Context, h core.Head) error {
	f := frame{Head: h, made: time.Now()}
	stored := make(chan error, 1)
	l.tape.Append(seal(l.DataKey(), f.encode()), func(_ int64, err error) { stored <- err })
	select {
	case err := <-stored:
		if err != nil {
			return err
		}
		return l.Refresh(ctx)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
