package live

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// ReaderLimit bounds the readers of a hub.
const ReaderLimit = 10_000

// Source is the worker through which a hub reads. If it has a method Fenced, as dispatch.Worker
// does, the hub waits for its next session until that channel is closed.
type Source interface {
	Session() engine.Session
	Read(ctx context.Context, c dispatch.Call) (*engine.Outcome, error)
}

// Hub holds the feeds of a source. It is safe for concurrent use. The zero value is empty.
type Hub struct {
	Memory *Memory // set before the first reader; nil: the hub shares none

	mu      sync.Mutex
	feeds   map[subject]*feed
	readers int

	once  sync.Once
	scans chan struct{} // bounds the reads of readers that are behind, so that they do not crowd out the engine's other work
}

func (h *Hub) init() {
	h.once.Do(func() {
		h.scans = make(chan struct{}, 8)
		if h.Memory == nil {
			h.Memory = NewMemory()
		}
	})
}

// subject is a log, or a method with its input.
type subject struct {
	actor              engine.Actor
	log, method, input string
	labels             engine.Labels
}

// round waits for a change, and returns the next view. After the end of wait it returns at once, with
// a view that is not older than its call. Kept is the feed's claim for the view.
type round func(ctx, wait context.Context, kept *claim) (view any, err error)

// feed runs the rounds of a subject while that has readers.
type feed struct {
	hub     *Hub
	subject subject
	stop    context.CancelFunc
	pause   func(readers int) time.Duration // between two rounds
	readers int                             // guarded by Hub.mu

	mu      sync.Mutex
	begun   int                // rounds
	wanted  int                // the newest round for which a new reader waits
	nudge   context.CancelFunc // ends the wait of the present round
	present *reading
}

// reading is the result of a round.
type reading struct {
	round    int
	view     any
	err      error         // the feed has ended
	outdated chan struct{} // closed when there is another one
}

// reader is one reader of a feed. It is for one goroutine at a time.
type reader struct {
	feed *feed
	from int   // the first round that it may see, which has begun after it has joined
	room claim // for the updates that it has last returned
	left sync.Once
}

func (h *Hub) join(src Source, s subject, next round, pause func(int) time.Duration) (*reader, error) {
	h.init()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.readers >= ReaderLimit {
		return nil, &engine.Error{Code: engine.ErrOverloaded, Err: fmt.Errorf("this process has %d readers, which is the limit: spread them over more processes", ReaderLimit)}
	}
	f := h.feeds[s]
	if f == nil {
		if h.feeds == nil {
			h.feeds = map[subject]*feed{}
		}
		ctx, stop := context.WithCancel(context.Background())
		f = &feed{hub: h, subject: s, stop: stop, pause: pause, nudge: func() {}, present: &reading{outdated: make(chan struct{})}}
		h.feeds[s] = f
		defer func() { go f.run(ctx, src, next) }()
	}
	h.readers++
	f.readers++
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wanted = f.begun + 1
	f.nudge()
	return &reader{feed: f, from: f.wanted, room: claim{of: h.Memory.updates}}, nil
}

// Close ends the reader.
func (r *reader) Close() {
	r.room.shrink(0)
	r.left.Do(func() {
		f, h := r.feed, r.feed.hub
		h.mu.Lock()
		defer h.mu.Unlock()
		h.readers--
		if f.readers--; f.readers == 0 {
			f.end()
		}
	})
}

// end is called with Hub.mu held.
func (f *feed) end() {
	if f.stop(); f.hub.feeds[f.subject] == f {
		delete(f.hub.feeds, f.subject)
	}
}

// await calls take with the present view and with later ones, until that reports true or fails.
func (r *reader) await(ctx context.Context, take func(view any) (bool, error)) error {
	r.room.shrink(0)
	for ctx.Err() == nil {
		r.feed.mu.Lock()
		e := r.feed.present
		r.feed.mu.Unlock()
		if e.err != nil {
			return e.err
		}
		if e.round >= r.from {
			if done, err := take(e.view); done || err != nil {
				return err
			}
		}
		select {
		case <-e.outdated:
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

func (f *feed) run(ctx context.Context, src Source, next round) {
	kept := &claim{of: f.hub.Memory.tails}
	defer kept.shrink(0)
	for {
		e := &reading{outdated: make(chan struct{})}
		e.err = insist(ctx, src, func() (err error) {
			wait, nudge := context.WithCancel(ctx)
			defer nudge()
			f.mu.Lock()
			if e.round, f.nudge = f.begun+1, nudge; f.wanted > f.present.round {
				nudge()
			}
			f.begun++
			f.mu.Unlock()
			e.view, err = next(ctx, wait, kept)
			return err
		})
		f.hub.mu.Lock()
		readers := f.readers
		if e.err != nil {
			f.end()
		}
		f.hub.mu.Unlock()
		f.mu.Lock()
		close(f.present.outdated)
		f.present = e
		f.mu.Unlock()
		if e.err != nil || sleep(ctx, f.pause(readers)) != nil {
			return
		}
	}
}

// changes is Session.Changes for a round.
func changes(ctx, wait context.Context, s engine.Session, seen engine.Seen) (*engine.Present, error) {
	if wait.Err() == nil {
		if c, err := s.Changes(wait, &seen); err == nil || wait.Err() == nil || ctx.Err() != nil {
			return c, err
		}
	}
	seen.Writes = 0
	return s.Changes(ctx, &seen)
}

// insist repeats a read while the engine is away.
func insist(ctx context.Context, src Source, read func() error) error {
	waits := backoff.Doubling{Wait: 10 * time.Millisecond, Most: time.Second}
	for {
		err := read()
		life, returns := src.(interface{ Fenced() <-chan struct{} })
		if !returns || !errors.Is(err, engine.ErrUnavailable) && !errors.Is(err, engine.ErrFenced) {
			return err
		}
		select {
		case <-time.After(waits.Next()):
		case <-life.Fenced():
			return err
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
