package lines

import (
	"cmp"
	"context"
)

// unanswered holds the messages of a run that are recorded at once and get no answer: deferred methods, and
// the values of actions. The application continues meanwhile, so its next request waits for their records.
type unanswered struct {
	recorded chan struct{} // closed when the newest is recorded; nil if there is none
	refused  error         // the first refusal of a record
	queue    []queued      // the first is being recorded
}

// queued is a call of inOrder.
type queued struct {
	begin    func(ctx context.Context, refused error) (later, error)
	recorded chan struct{}
}

// recordInOrder runs record beside the reader, after the records of the earlier unanswered messages.
func (r *run) recordInOrder(record func() error) {
	r.inOrder(func(context.Context, error) (later, error) { return nil, record() })
}

// inOrder is recordInOrder for a function that gets the first refusal so far. The next message does not wait for its later part.
func (r *run) inOrder(begin func(ctx context.Context, refused error) (later, error)) {
	u, next := &r.mu.unanswered, queued{begin, make(chan struct{})}
	r.mu.Lock()
	u.recorded, u.queue = next.recorded, append(u.queue, next)
	first := len(u.queue) == 1
	r.mu.Unlock()
	if first {
		r.beside(func(ctx context.Context) { r.drain(ctx, next) })
	}
}

// drain runs the queued functions, of which next is the first. A replay may queue thousands at once.
func (r *run) drain(ctx context.Context, next queued) {
	u := &r.mu.unanswered
	for more := true; more; {
		rest, err := next.begin(ctx, u.refused) // only this function changes it
		r.mu.Lock()
		u.refused = cmp.Or(u.refused, err)
		u.queue[0], u.queue = queued{}, u.queue[1:]
		close(next.recorded)
		if more = len(u.queue) > 0; more {
			next = u.queue[0]
		}
		r.mu.Unlock()
		switch {
		case rest == nil:
		case more:
			r.beside(func(context.Context) { rest() })
		default:
			rest()
		}
	}
}

// awaitRecords returns when the unanswered messages so far are recorded. It returns an error if one was refused:
// no action, call or question may then begin, since it could depend on a lost result or need a lost cleanup.
func (r *run) awaitRecords() error {
	r.mu.Lock()
	recorded := r.mu.unanswered.recorded
	r.mu.Unlock()
	if recorded == nil {
		return nil
	}
	<-recorded
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.mu.unanswered.refused
}

// awaitLastRecords lets the runs record the unanswered messages that the application has sent before its end.
// An action whose value was sent is so not repeated if the process dies in the next line of the method.
func (l *link) awaitLastRecords(ctx context.Context) {
	var pending []chan struct{}
	l.mu.Lock()
	for _, r := range l.mu.runs {
		recorded := make(chan struct{})
		pending = append(pending, recorded)
		l.wg.Go(func() {
			defer close(recorded)
			if r.awaitRecords() == nil {
				r.attempt.RecordResults()
			}
		})
	}
	l.mu.Unlock()
	for _, recorded := range pending {
		select {
		case <-recorded:
		case <-ctx.Done():
		}
	}
}
