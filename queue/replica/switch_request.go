package replica

import (
	"context"
	"errors"
	"fmt"
)

// RequestSwitch is Switch for any host of the queue: a sink asks the source to hand the queue over, and gets the source's error as
// text. It succeeds if the target is the source already.
func (q *Queue) RequestSwitch(ctx context.Context, to HostID) error {
	source := q.Stats().Source
	if source == q.host.cfg.Self {
		return q.Switch(ctx, to)
	}
	if err := q.askToSwitch(ctx, source, to); err != nil {
		return fmt.Errorf("switch queue %s to host %d: %w", q.cfg.Name, to, err)
	}
	return nil
}

func (q *Queue) askToSwitch(ctx context.Context, source, to HostID) error {
	c := q.host.connNow(source)
	if c == nil {
		return fmt.Errorf("%w, and reaches no source: if the source is lost, take over", ErrNotSource)
	}
	request, err := q.results.begin()
	if err != nil {
		return err
	}
	defer q.results.end(request.id, nil)
	c.notify(q, notice{Kind: noticeSwitch, ID: request.id, To: to})
	select {
	case err = <-request.end:
	case <-c.done:
		err = fmt.Errorf("the connection to the source, host %d, has ended: see the status", source)
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return err
	}
	return q.WaitStats(ctx, func(s Stats) bool { return s.Source == to && (s.Host != to || s.Locked == "") })
}

// switchOnRequest answers the request of a sink.
func (q *Queue) switchOnRequest(c *conn, request notice) {
	answer := notice{Kind: noticeSwitched, ID: request.ID}
	if err := q.Switch(q.quit, request.To); err != nil {
		answer.Problem = errors.Unwrap(err).Error()
	}
	c.notify(q, answer)
}

func (q *Queue) takeSwitchAnswer(c *conn, answer notice) {
	var err error
	if answer.Problem != "" {
		err = fmt.Errorf("the source, host %d, says: %s", c.peer, printable(answer.Problem))
	}
	q.results.end(answer.ID, err)
}
