package local

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue/replica"
)

// Each host of a replicated journal applies every record, and ends at a format that its release does not know. So append refuses
// a record that would end a running host, as on a full disk.

// oldestOfHosts is the format of the oldest release that the handshake of the hosts admits. A lower format is that of a host's former process.
const oldestOfHosts = 48

// olderHosts yields the hosts that read an older format than this one.
func (e *Engine) olderHosts(yield func(replica.HostFormat) bool) {
	if e.copied == nil {
		return
	}
	for _, h := range e.copied.q.Formats() {
		if h.Format < Format && !yield(h) {
			return
		}
	}
}

// checkReadable returns an error if a record would end a running host. A host that is down does not
// count, or its loss would block the application: that host continues after its upgrade.
func (e *Engine) checkReadable() error {
	for h := range e.olderHosts {
		if h.Format >= oldestOfHosts && e.copied.q.Connected(h.ID) {
			return fmt.Errorf("the request needs a record of format %d, and the host %s reads up to format %d: upgrade that host, or stop it", Format, h.Addr, h.Format)
		}
	}
	return nil
}

// examineFormats reports the hosts that are not upgraded yet.
func (e *Engine) examineFormats() (found []engine.Finding) {
	for h := range e.olderHosts {
		found = append(found, engine.Found("upgrade", engine.Warning,
			"the host %s was last seen with a Pawl that cannot read format %d: upgrade that host, and start it", h.Addr, Format))
	}
	return found
}
