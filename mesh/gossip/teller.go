package gossip

import (
	"encoding/binary"
	"errors"
	"log/slog"
	"sync"

	"github.com/hashicorp/memberlist"

	"github.com/pawl-go/pawl/mesh"
)

// teller connects memberlist and the node: it gives memberlist this node's
// metadata, and reports the other members to the node. memberlist calls it with a
// lock held.
type teller struct {
	self string
	sink mesh.MemberSink
	log  *slog.Logger
	meta []byte

	mu    sync.Mutex
	known map[string]life // live members, by name; nil after close
}

// life holds the metadata and the gossip address of a member.
type life struct {
	incarnation uint64
	addr        string // of its mesh
	gossip      string // address of its gossip
}

// NotifyJoin reports a member that is new, or has returned.
func (t *teller) NotifyJoin(n *memberlist.Node) { t.tell(n) }

// NotifyUpdate reports a member whose metadata have changed: it was restarted
// before it was reported as dead.
func (t *teller) NotifyUpdate(n *memberlist.Node) { t.tell(n) }

// tell reports a member to the node.
func (t *teller) tell(n *memberlist.Node) {
	if n.Name == t.self {
		return
	}
	now, err := parseMeta(n.Meta)
	if err != nil {
		t.log.Warn("a process in the gossip cluster is not a node of the mesh", "peer", n.Name, "at", n.Address(), "err", err)
		return
	}
	now.gossip = n.Address()
	t.mu.Lock()
	defer t.mu.Unlock()
	before, known := t.known[n.Name]
	if t.known == nil || known && before.incarnation > now.incarnation {
		return
	}
	if known && before.incarnation < now.incarnation {
		t.sink.Gone(n.Name, before.incarnation, false)
	}
	t.known[n.Name] = now
	t.sink.Known(mesh.Peer{ID: n.Name, Addr: now.addr}, false)
}

// retell reports all members to the node again: it may have forgotten one meanwhile.
func (t *teller) retell() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, l := range t.known {
		t.sink.Known(mesh.Peer{ID: id, Addr: l.addr}, false)
	}
}

// close ends the reports to the node. memberlist may still call the teller after
// its shutdown.
func (t *teller) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known = nil
}

// heard returns the gossip addresses of the live members. memberlist's own list
// must not be read while it changes.
func (t *teller) heard() map[string]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	addrs := map[string]bool{}
	for _, l := range t.known {
		addrs[l.gossip] = true
	}
	return addrs
}

// NotifyLeave reports a member that is dead or has left. The node has already
// removed one that has left, after its goodbye.
func (t *teller) NotifyLeave(n *memberlist.Node) {
	if n.Name == t.self {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if gone, ok := t.known[n.Name]; ok {
		delete(t.known, n.Name)
		t.sink.Gone(n.Name, gone.incarnation, false)
	}
}

// NotifyConflict logs two members with the same name.
func (t *teller) NotifyConflict(existing, other *memberlist.Node) {
	t.log.Warn("two nodes have the same name; the second is ignored until the first is dead",
		"peer", existing.Name, "first", existing.Address(), "second", other.Address())
}

// NodeMeta returns this node's metadata.
func (t *teller) NodeMeta(int) []byte { return t.meta }

// The rest of memberlist.Delegate is not used.

// NotifyMsg does nothing.
func (t *teller) NotifyMsg([]byte) {}

// GetBroadcasts returns none.
func (t *teller) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState returns none.
func (t *teller) LocalState(bool) []byte { return nil }

// MergeRemoteState does nothing.
func (t *teller) MergeRemoteState([]byte, bool) {}

// metaVersion is the first byte of a node's metadata. It must change if anything is
// added after the address.
const metaVersion = 1

var errMeta = errors.New("its metadata is not from this version of the mesh")

func appendMeta(b []byte, self mesh.Member) []byte {
	b = append(b, metaVersion)
	b = binary.AppendUvarint(b, self.Incarnation)
	return append(b, self.Addr...)
}

func parseMeta(b []byte) (life, error) {
	if len(b) == 0 || b[0] != metaVersion {
		return life{}, errMeta
	}
	incarnation, n := binary.Uvarint(b[1:])
	if n <= 0 || len(b)-1-n > 255 {
		return life{}, errMeta
	}
	return life{incarnation: incarnation, addr: string(b[1+n:])}, nil
}
