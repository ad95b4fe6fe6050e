package lines

import (
	"cmp"
	"context"
)

// unanswered holds the messages of a run that are recorded at once and get no answer: deferred methods, and
// the values of actions. The application goes on meanwhile, so its next request waits for their records.
type unanswered struct {
	recorded chan struct{} // closed when the newest is recorded; nil if there is none
	refused  error         // the first refusal of a record
}

// recordInOrder runs record beside the reader, after the records of the earlier unanswered messages.
func (r *run) recordInOrder(record func() error) {
	r.inOrder(func(context.Context, error) (later, error) { return nil, record() })
}

// inOrder is recordInOrder for a function that gets the first refusal so far. The next message does not wait for its later part.
func (r *run) inOrder(begin func(ctx context.Context, refused error) (later, error)) {
	recorded := make(chan struct{})
	r.mu.Lock()
	before := r.mu.unanswered.recorded
	r.mu.unanswered.recorded = recorded
	r.mu.Unlock()
	r.beside(func(ctx context.Context) {
		if before != nil {
			<-before
		}
		rest, err := begin(ctx, r.mu.unanswered.refused) // only these functions change it, one after the other
		r.mu.Lock()
		r.mu.unanswered.refused = cmp.Or(r.mu.unanswered.refused, err)
		r.mu.Unlock()
		if close(recorded); rest != nil {
			rest()
		}
	})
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
				r.try.RecordResults()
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
