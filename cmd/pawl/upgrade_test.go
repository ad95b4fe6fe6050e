//go:build systems

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/local"
)

// TestUpgrade stops all processes of the real release 0.10, and starts those of this build on their data.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	older, newer := oldAndNewBuilds(t)
	for name, newWharf := range wharves {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWharf(t)
			all := w.startAll(older)
			w.begin(older, "ended")
			w.finish(older, "ended", older)
			w.begin(older, "saved")
			stopAll(all)

			w.examineStopped(newer)
			all = w.startAll(older) // the examination has left the data to that release
			w.begin(older, "logged")
			killAll(all)

			w.killFirstOpenings(newer)
			all = w.startAll(newer)
			w.finish(newer, "saved", older)
			w.begin(newer, "new")
			killAll(all)

			refusing := w.serveAll(older)
			for _, server := range refusing {
				server.Line(fmt.Sprint("format ", local.Format))
			}
			killAll(refusing)

			w.startAll(newer)
			w.finish(newer, "logged", older)
			w.finish(newer, "new", newer)
			w.hasEnded(newer, 4)
		})
	}
}

// examineStopped runs pawl doctor and the check of a release on data that no server has open.
func (w *wharf) examineStopped(b build) {
	data := w.flags[0][:2]                                                                // --data or --engine
	out, _ := w.output(b.pawl, append([]string{"doctor", "--app", "orders"}, data...)...) // it fails since no server runs
	if !strings.Contains(out, "of journal are intact") && !strings.Contains(out, "every record") {
		w.t.Errorf("pawl doctor has not examined the data:\n%s", out)
	}
	if w.stopped == "" { // the check needs a leader among several hosts
		return
	}
	if out, err := w.output(b.worker, w.stopped, b.name, "check"); err != nil {
		w.t.Errorf("the check fails: %v\n%s", err, out)
	}
}

// killFirstOpenings kills all processes three times: at their first output, when they answer, and when the first worker has joined.
// The format is raised meanwhile: in the journal, and in no checkpoint.
func (w *wharf) killFirstOpenings(b build) {
	servers := w.serveAll(b)
	servers[0].Line("")
	killAll(servers)

	servers = w.serveAll(b)
	w.await(b, "", "ready")
	killAll(servers)

	killAll(w.startAll(b))
}
