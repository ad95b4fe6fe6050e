// Package progress connects a service with the replication of its queues. A service gets only the *queue.Queue of its host.
// If that queue is the copy of a replicated queue, [Of] returns the [Copy] through which the service's positions and snapshots
// reach the other hosts. Package replica implements Copy; docs/decisions/0236-the-progress-of-a-service-is-replicated.md has the reasons.
package progress

import (
	"context"
	"sync"

	"github.com/pawl-go/pawl/queue"
)

// Copy is this host's copy of a replicated queue, from one opening to its closing. The methods name a service, and may be called concurrently.
type Copy interface {
	// IsSource reports whether this host is the source of the queue.
	IsSource() bool
	// Counted returns the last entry that is known to count.
	Counted() queue.Index

	// AwaitCounted returns when an entry of this opening counts, or with queue.ErrSetAside when the copy has been opened anew.
	AwaitCounted(ctx context.Context, i queue.Index) error
	// CatchUp returns when an entry is known to count, or when the source of the queue turns out not to have that entry.
	CatchUp(ctx context.Context, to queue.Index) error

	// Refresh returns when this host has applied its own earlier calls, and the progress that the connected hosts have.
	// If they report an entry as handled that this copy lacks, it returns the last such entry.
	Refresh(ctx context.Context, service string) (lacks queue.Index, err error)

	// Position returns the first entry that no host is known to have handled, or 0.
	Position(service string) (queue.Index, error)
	// Handled tells all hosts that the service has handled the entries through done. It does not wait.
	Handled(service string, done queue.Index, holdBack bool) Receipt

	// Hold lets retention on all hosts delete the entries through done, and keeps the later ones. A host obeys when it has the basis.
	// Hold does not wait.
	Hold(service string, done queue.Index, basis Basis)

	// Snapshot returns the newest snapshot that this host has received, or nil.
	Snapshot(service string) ([]byte, error)
	// ShareSnapshot stores the snapshot of the state at an entry, unless a later one is stored. The other hosts then fetch it.
	ShareSnapshot(service string, at queue.Index, snapshot []byte) error

	// RunsApart returns the path of the file that says that the service has its own progress on this host, or "".
	// With note it first creates that file.
	RunsApart(service string, note bool) (path string, err error)
}

// Receipt waits until so many hosts have a position that each takeover finds it. Next is the entry that the service is about to handle.
// If that entry does not count, the service does not rely on the other hosts, and Receipt returns at once.
type Receipt func(ctx context.Context, next queue.Index) error

// Basis is what a start needs in place of the entries that a hold lets go. The zero Basis is nothing.
type Basis struct {
	Copy       Copy
	At         queue.Index // an entry of that queue
	IsSnapshot bool        // also a snapshot at that entry, or at a later one
}

var copies sync.Map // Copy by *queue.Queue

// Register makes Of return c, until Forget.
func Register(q *queue.Queue, c Copy) { copies.Store(q, c) }

// Forget undoes Register.
func Forget(q *queue.Queue) { copies.Delete(q) }

// Of returns nil unless q is the open copy of a host in this process.
func Of(q *queue.Queue) Copy {
	found, _ := copies.Load(q)
	c, _ := found.(Copy)
	return c
}
