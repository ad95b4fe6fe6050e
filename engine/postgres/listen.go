package postgres

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

const (
	// notifyEvery is the least time between two notifications. Each wakes a process of the server for every
	// reader, and readers of a busy log read no more often than this anyway.
	notifyEvery = 50 * time.Millisecond
	// pollEvery is the time after which a reader looks for frames without a notification.
	pollEvery = 100 * time.Millisecond
)

// inUse is the key of the advisory lock that the readers of the log in schema $1 share. The lock outlasts the schema.
const inUse = `hashtext('pawl in use'), hashtext($1)`

// listener is the connection of a process that receives the notifications and holds the lock inUse.
type listener struct {
	mu    sync.Mutex
	users int
	stop  func()        // ends the connection, and waits for that
	news  chan struct{} // closed at the next notification; nil if no reader waits

	onBell atomic.Pointer[bus.Receiver] // gets the notifications that have a payload; nil without the relay
}

// Attend implements leader.Attended. The listener runs until its last user has left.
func (d *database) Attend() (leave func()) {
	l := &d.listener
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users++; l.users == 1 {
		ctx, cancel := context.WithCancel(context.Background())
		var running sync.WaitGroup
		running.Go(func() { d.listen(ctx) })
		l.stop = func() {
			cancel()
			running.Wait()
		}
	}
	return sync.OnceFunc(l.leave)
}

func (l *listener) leave() {
	l.mu.Lock()
	l.users--
	last, stop := l.users == 0, l.stop
	l.mu.Unlock()
	if last {
		stop()
	}
}

// listen wakes the readers at each notification, until ctx ends.
func (d *database) listen(ctx context.Context) {
	for {
		_ = d.with(ctx, func(conn *pgx.Conn) error { return d.listenOn(ctx, conn) }) // readers poll meanwhile, and report the error themselves
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return
		}
	}
}

func (d *database) listenOn(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, `SELECT pg_advisory_lock_shared(`+inUse+`)`, d.schema); err != nil {
		return err
	}
	if err := d.succeed(ctx, conn); err != nil {
		return err
	}
	if _, err := conn.Exec(ctx, `LISTEN "`+d.schema+`"`+listenerMark); err != nil {
		return err
	}
	for d.listener.wake(); ; {
		n, err := conn.WaitForNotification(ctx)
		if err != nil {
			return err
		}
		if ring := d.listener.onBell.Load(); n.Payload != "" && ring != nil {
			pass(*ring, []byte(n.Payload), n.PID)
		} else {
			d.listener.wake()
		}
	}
}

// announce notifies the readers whenever write asks for that, until Close. The insert must not do it: it would hold the server's
// lock for NOTIFY while it waits for the disk and for a replica, and so stop the relay and the application's own notifications.
func (t *table) announce() {
	for {
		select {
		case <-t.grown:
		case <-t.life.Done():
			return
		}
		ctx, stop := context.WithTimeout(t.life, t.answerWait)
		_, _ = t.readers.Exec(ctx, `SELECT pg_notify($1, '')`, t.schema) // readers also poll
		stop()
	}
}

func (l *listener) wake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.news != nil {
		close(l.news)
		l.news = nil
	}
}

// nextNews returns a channel that the next notification closes.
func (l *listener) nextNews() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.news == nil {
		l.news = make(chan struct{})
	}
	return l.news
}
