package lines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// readerLinger is how long a reader is kept without a request. Its next one opens it again, by its cursor.
const readerLinger = 10 * time.Second

// readers are the follows and watches of a connection, by the numbers that the application gives them.
type readers struct {
	hub live.Hub

	mu   sync.Mutex
	open map[int64]*reader
}

type reader struct {
	next   waiter
	close  func()
	ctx    context.Context
	cancel context.CancelFunc
	idle   *time.Timer // nil while a request waits
	// busy is full from a request until its answer is written. Meanwhile neither the next request nor the end of the
	// reader may return the room that the answer takes.
	busy chan struct{}
}

// takeReader takes a follow or a watch. A reader has one request at a time.
func (l *link) takeReader(m *Message) {
	r, err := l.readerOf(m)
	if err != nil {
		l.send(done(m.N, nil, err))
		return
	}
	l.workers.run(&l.wg, func() {
		r.busy <- struct{}{}
		defer func() { <-r.busy }()
		o, err := r.within(m.Within.Duration())
		if r.ctx.Err() != nil {
			o, err = nil, errorf(engine.ErrCanceled, "the reader was forgotten")
		}
		l.readers.rest(m.Reader, r, err != nil || o.Failure != nil)
		if engine.CodeOf(err) == engine.ErrFenced {
			l.end() // the application asks again on its next connection
		}
		l.send(done(m.N, o, err))
		if s, ok := l.conn.(*stream); ok {
			s.flush()
		}
	})
}

// within returns the next updates, or none after d if that is positive.
func (r *reader) within(d time.Duration) (*engine.Outcome, error) {
	if d <= 0 {
		return r.next(r.ctx)
	}
	ctx, cancel := context.WithTimeout(r.ctx, d)
	defer cancel()
	o, err := r.next(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		return valued([]update{}), nil
	}
	return o, err
}

func (l *link) readerOf(m *Message) (*reader, error) {
	rs := &l.readers
	rs.mu.Lock()
	defer rs.mu.Unlock()
	r := rs.open[m.Reader]
	switch {
	case r != nil && r.idle == nil:
		return nil, errorf(engine.ErrBadMethod, "the reader %d has a request already", m.Reader)
	case r != nil:
		r.idle.Stop()
		r.idle = nil
		return r, nil
	}
	open := l.follow
	if m.Op == "watch" {
		open = l.watchMethod
	}
	r, err := open(m)
	if err != nil {
		return nil, err
	}
	if rs.open == nil {
		rs.open = map[int64]*reader{}
	}
	r.ctx, r.cancel = context.WithCancel(l.ctx)
	r.busy = make(chan struct{}, 1)
	context.AfterFunc(r.ctx, func() {
		r.busy <- struct{}{}
		r.close()
		<-r.busy
	})
	rs.open[m.Reader] = r
	return r, nil
}

// rest notes that the request of a reader is answered.
func (rs *readers) rest(n int64, r *reader, failed bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if failed {
		rs.remove(n, r)
		return
	}
	var idle *time.Timer
	idle = time.AfterFunc(readerLinger, func() {
		rs.mu.Lock()
		defer rs.mu.Unlock()
		if r.idle == idle {
			rs.remove(n, r)
		}
	})
	r.idle = idle
}

// forget ends a reader, and the request that it may have.
func (rs *readers) forget(n int64) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if r := rs.open[n]; r != nil {
		rs.remove(n, r)
	}
}

func (rs *readers) remove(n int64, r *reader) {
	if r.cancel(); rs.open[n] == r {
		delete(rs.open, n)
	}
}

// update is an update of a log, with the marks of its value.
type update struct {
	live.Update
	Marks string `json:"marks,omitempty"`
}

// outcomeOfUpdates is valued without the escapes for HTML, which no other value in a line needs either.
func outcomeOfUpdates(list []update) (*engine.Outcome, error) {
	value, err := exactjson.ShowUnescaped(list)
	if err != nil {
		return nil, fmt.Errorf("encode updates: %w", err)
	}
	return &engine.Outcome{Value: value}, nil
}

// follow opens the reader of a log. Without a name, it is that of a run.
func (l *link) follow(m *Message) (*reader, error) {
	f, err := l.readers.hub.Follow(l.client, m.actor(), cmp.Or(m.Map, engine.RunLog), m.Cursor)
	if err != nil {
		return nil, err
	}
	place := m.Place
	return &reader{close: f.Close, next: func(ctx context.Context) (*engine.Outcome, error) {
		next := f.Next
		if place && !f.Placed() {
			next = f.Present
		}
		updates, err := next(ctx)
		if err == nil && len(updates) == 0 {
			updates = []live.Update{{Kind: "place", Cursor: f.Cursor()}}
		}
		list := make([]update, len(updates))
		for n := 0; n < len(list) && err == nil; n++ {
			list[n].Update = updates[n]
			_, list[n].Marks = args.CutMarks(updates[n].Value)
			list[n].Value, err = inline("an entry of the log "+m.Map, updates[n].Value)
		}
		if err != nil {
			return nil, err
		}
		return outcomeOfUpdates(list)
	}}, nil
}

// watchMethod opens a reader whose answers have the form of a log's: a list, here of one result.
func (l *link) watchMethod(m *Message) (*reader, error) {
	call, err := m.call()
	if err != nil {
		return nil, err
	}
	w, err := l.readers.hub.Watch(m.labelled(l.ctx), l.client, call, m.Cursor)
	if err != nil {
		return nil, err
	}
	return &reader{close: w.Close, next: func(ctx context.Context) (*engine.Outcome, error) {
		r, err := w.Next(ctx)
		if err != nil {
			return nil, err
		}
		if r.Failure != nil {
			return r.Outcome, nil
		}
		u := update{Update: live.Update{Kind: "result", Cursor: r.Cursor}}
		_, u.Marks = args.CutMarks(r.Value)
		if u.Value, err = inline("the result", r.Value); err != nil {
			return nil, err
		}
		return outcomeOfUpdates([]update{u})
	}}, nil
}
