package local

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue/replica"
)

// Each host of a replicated journal applies every record, and ends at a kind of op that its release
// does not know. This file alone decides which kinds may be written while the hosts are upgraded:
//
//   - Code that can do without a kind, as it did in earlier releases, asks mayWrite first.
//   - Any other record that would end a running host is refused by append, as on a full disk.
//
// On every engine mayWrite also keeps such code from raising the format of the data (engine_format.go).

// The formats of the releases whose hosts do not state theirs.
const (
	formatUnidentified = 37 // 7d67aab
	formatUnstated     = 40 // 624c154e
)

// olderHosts yields the hosts that read an older format than this one, with that format.
func (e *Engine) olderHosts(yield func(replica.Peer, int) bool) {
	if e.copied == nil {
		return
	}
	for _, h := range e.copied.q.Formats() {
		switch h.Format {
		case replica.FormatUnidentified:
			h.Format = formatUnidentified
		case replica.FormatUnstated:
			h.Format = formatUnstated
		}
		if h.Format < Format && !yield(h.Peer, h.Format) {
			return
		}
	}
}

// mayWrite reports whether the data have the format of a kind of op, and all hosts read that kind. Nothing signals a
// change, so a caller that postpones work asks again after lookEvery. mu may be held.
func (e *Engine) mayWrite(op protowire.Number) bool {
	return record.FormatOf(op) <= max(OldestFormat, int(e.format.Load())) && e.allHostsRead(op)
}

// allHostsRead reports whether all hosts read a kind of op, also those that are down.
func (e *Engine) allHostsRead(op protowire.Number) bool {
	for _, format := range e.olderHosts {
		if format < record.FormatOf(op) {
			return false
		}
	}
	return true
}

// checkReadable returns an error if a record would end a running host. A host that is down does not
// count, or its loss would block the application: that host continues after its upgrade.
func (e *Engine) checkReadable(w *record.Encoder) error {
	for host, format := range e.olderHosts {
		if needed := w.Format(); needed > format && e.copied.q.Connected(host.ID) {
			return fmt.Errorf("the request needs a record of format %d, and the host %s reads up to format %d: upgrade that host, or stop it", needed, host.Addr, format)
		}
	}
	return nil
}

// examineFormats reports the hosts that are not upgraded yet.
func (e *Engine) examineFormats() (found []engine.Finding) {
	for host, format := range e.olderHosts {
		found = append(found, engine.Found("upgrade", engine.Warning,
			"the host %s reads up to format %d, and the leader up to %d: features of the newer formats wait until that host is upgraded", host.Addr, format, Format))
	}
	return found
}
