// Package sparing has a logger for warnings that may repeat without end, such as those of a full disk.
package sparing

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"
)

// handler logs a warning or an error that repeats the first time, the 10th, the 100th and
// so on, with the attribute "times": a repeated failure would fill the disk with its log.
// One that has not come for forgetAfter is a new one.
type handler struct {
	slog.Handler
	seen *repeats
}

const (
	forgetAfter = time.Minute
	mostRepeats = 1000 // different ones that are remembered
)

// repeats counts the logged messages, by their text without the numbers in it: they are
// often those of files or attempts.
type repeats struct {
	sync.Mutex
	by map[string]*repeat
}

type repeat struct {
	times, due int
	last       time.Time
}

// New returns a logger that passes messages on to l, and drops most repetitions.
func New(l *slog.Logger) *slog.Logger { return slog.New(handler{l.Handler(), newRepeats()}) }

func newRepeats() *repeats { return &repeats{by: map[string]*repeat{}} }

// Handle implements slog.Handler.
func (s handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		times, due := s.seen.note(textOf(&r), r.Time)
		if !due {
			return nil
		}
		if times > 1 {
			r = r.Clone()
			r.AddAttrs(slog.Int("times", times))
		}
	}
	return s.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (s handler) WithAttrs(as []slog.Attr) slog.Handler {
	return handler{s.Handler.WithAttrs(as), s.seen}
}

// WithGroup implements slog.Handler.
func (s handler) WithGroup(name string) slog.Handler {
	return handler{s.Handler.WithGroup(name), s.seen}
}

func textOf(r *slog.Record) string {
	var b strings.Builder
	add := func(text string) {
		for _, c := range text {
			if c < '0' || c > '9' {
				b.WriteRune(c)
			}
		}
	}
	add(r.Message)
	r.Attrs(func(a slog.Attr) bool { add(a.String()); return true })
	return b.String()
}

// note counts a text, and says whether it is to be logged this time.
func (p *repeats) note(text string, now time.Time) (times int, due bool) {
	p.Lock()
	defer p.Unlock()
	x := p.by[text]
	if x == nil || now.Sub(x.last) > forgetAfter {
		if len(p.by) >= mostRepeats {
			clear(p.by)
		}
		x = &repeat{due: 1}
		p.by[text] = x
	}
	x.times++
	x.last = now
	due = x.times == x.due
	if due {
		x.due *= 10
	}
	return x.times, due
}
