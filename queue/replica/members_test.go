package replica_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/queue/replica"
)

// hasUnidentified reports whether a queue knows a host without Identify.
func hasUnidentified(q *replica.Queue) bool {
	return slices.ContainsFunc(q.Formats(), func(h replica.HostFormat) bool { return h.Format == replica.FormatUnidentified })
}

func TestHostsGetIDsOneAtATime(t *testing.T) {
	t.Parallel()
	identify := false
	c := newCluster(t, 3, func(cfg *replica.Config) { cfg.Identify = identify })
	c.openAll()
	c.awaitSource(1)
	c.awaitAll(c.append(1, "before"))
	whole := func(id replica.HostID) {
		c.await(id, "whole", func(s replica.Stats) bool { return s.Trust == "whole" })
	}
	whole(2)
	whole(3)
	c.close(3)
	stale := c.queueDir(3) + ".stale"
	if err := os.CopyFS(stale, os.DirFS(c.queueDir(3))); err != nil {
		t.Fatal(err)
	}
	identify = true
	c.open(3)
	for _, id := range []replica.HostID{1, 2} {
		c.awaitSource(1)
		c.awaitAll(c.append(1, "mixed"))
		if !hasUnidentified(c.queue(3)) {
			t.Errorf("host %d is not known as one without Identify", id)
		}
		c.close(id)
		c.open(id)
	}
	c.awaitSource(1)
	c.same(c.append(1, "upgraded"))
	if hasUnidentified(c.queue(1)) {
		t.Error("a host is still known as one without Identify")
	}

	c.close(3)
	if err := os.RemoveAll(c.queueDir(3)); err != nil {
		t.Fatal(err)
	}
	c.open(3)
	whole(3)
	c.close(3)

	// The machine that was replaced has never run with Identify.
	if err := errors.Join(os.RemoveAll(c.queueDir(3)), os.Rename(stale, c.queueDir(3))); err != nil {
		t.Fatal(err)
	}
	identify = false
	c.open(3)
	if _, err := c.events.await(c.ctx(), func(e replica.Event) bool {
		return e.Kind == replica.EventRefuse && e.Peer == 3 && strings.Contains(e.Err.Error(), "without the option Identify")
	}); err != nil {
		t.Fatal(err)
	}
	c.close(3)
	identify = true
	c.open(3)
	if _, err := c.queue(3).Tenure(c.ctx()); !errors.Is(err, replica.ErrReplaced) {
		t.Errorf("upgraded, it ends with %v", err)
	}
	_ = c.hosts[3].Close() // with the same error
	delete(c.hosts, 3)
}
