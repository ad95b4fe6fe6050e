package replica

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/progress"
	"github.com/pawl-go/pawl/queue"
)

// openCopy implements progress.Copy for one opening of a queue. After entries have been set aside, an index may name another
// entry, so its methods then have no effect.
type openCopy struct {
	q     *Queue
	local *queue.Queue
}

func (c openCopy) IsSource() bool {
	c.q.mu.Lock()
	defer c.q.mu.Unlock()
	return c.q.mu.role == core.Source
}

func (c openCopy) Counted() queue.Index { return c.q.Counted() }

func (c openCopy) AwaitCounted(ctx context.Context, i queue.Index) error {
	err := c.q.WaitStats(ctx, func(s Stats) bool { return s.Counted >= i || c.q.inner() != c.local })
	if err == nil && c.q.inner() != c.local {
		return queue.ErrSetAside
	}
	return err
}

func (c openCopy) CatchUp(ctx context.Context, to queue.Index) error {
	for askedIn := ""; ; {
		var now Stats
		err := c.q.WaitStats(ctx, func(s Stats) bool {
			now = s
			hasSource := s.Source != 0 && (s.Source != s.Host || s.Locked == "")
			return s.Counted >= to || hasSource && s.Epoch != askedIn
		})
		if err != nil || now.Counted >= to || now.Source == now.Host {
			return err
		}
		if source := c.q.host.connNow(now.Source); source != nil {
			there, err := source.ask(ctx, c.q)
			if hasAllEntries := err == nil && there.Locked == ""; hasAllEntries {
				if there.Last < to {
					return nil
				}
				askedIn = now.Epoch
			}
		}
		select {
		case <-time.After(retryAfter):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (c openCopy) Refresh(ctx context.Context, service string) (queue.Index, error) {
	s := c.q.host.sharing
	if err := s.refresh(ctx, c.q); err != nil {
		return 0, err
	}
	var lacks queue.Index
	err := s.await(ctx, nil, func(done func()) {
		for _, m := range s.moves[shared{c.q, fileOf(donePrefix, service)}] {
			lacks = max(lacks, m.Mark.Index)
		}
		done()
	})
	if err != nil {
		return 0, err
	}
	return lacks, nil
}

func (c openCopy) Position(service string) (queue.Index, error) {
	all, err := c.local.Positions()
	for _, p := range all {
		if p.Name == fileOf(donePrefix, service) {
			return p.Next, nil
		}
	}
	return 0, err
}

func (c openCopy) Handled(service string, done queue.Index, holdBack bool) progress.Receipt {
	mark, isOpen := c.q.markOf(c.local, done)
	if !isOpen {
		return func(context.Context, queue.Index) error { return queue.ErrSetAside }
	}
	n := notice{Kind: noticeMove, File: fileOf(donePrefix, service), Mark: mark, HoldBack: holdBack}
	c.announce(n, false)
	return func(ctx context.Context, next queue.Index) error {
		return c.q.host.sharing.awaitReceipts(ctx, shared{c.q, n.File}, mark, next)
	}
}

func (c openCopy) Hold(service string, done queue.Index, b progress.Basis) {
	n := notice{Kind: noticeMove, File: fileOf(holdPrefix, service), HoldBack: true}
	var isOpen bool
	n.Mark, isOpen = c.q.markOf(c.local, done)
	if other, ok := b.Copy.(openCopy); ok && isOpen {
		n.Basis.Queue = other.q.cfg.Name
		if n.Basis.Mark, isOpen = other.q.markOf(other.local, b.At); b.IsSnapshot {
			n.Basis.Snapshot = fileOf(snapshotPrefix, service)
		}
	}
	if isOpen {
		c.announce(n, true)
	}
}

// announce moves a position on all hosts.
func (c openCopy) announce(n notice, isHold bool) {
	s, key := c.q.host.sharing, shared{c.q, n.File}
	s.do(func() {
		if s.addMove(key, move{notice: n}); isHold {
			s.holds[key] = n
		}
	})
	for _, conn := range c.q.conns() {
		conn.notify(c.q, n)
	}
}

func (c openCopy) Snapshot(service string) ([]byte, error) {
	b, err := c.q.readSnapshot(fileOf(snapshotPrefix, service))
	if b == nil {
		return nil, err
	}
	return b[snapshotHead:], nil
}

func (c openCopy) ShareSnapshot(service string, at queue.Index, snapshot []byte) error {
	mark, isOpen := c.q.markOf(c.local, at)
	if !isOpen {
		return queue.ErrSetAside
	}
	return c.q.storeSnapshot(fileOf(snapshotPrefix, service), encodeSnapshot(mark, snapshot))
}

func (c openCopy) RunsApart(service string, note bool) (string, error) {
	file := fileOf(apartPrefix, service)
	_, err := readAll(c.q.dir, file)
	if isMissing := errors.Is(err, fs.ErrNotExist); isMissing && !note {
		return "", nil
	} else if isMissing {
		err = replaceFile(c.q.dir, file, []byte("the service has started on this host while it was a sink\n"))
	}
	return filepath.Join(c.q.cfg.Dir, file), err
}
