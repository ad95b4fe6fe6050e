//go:build packages

package sdk

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestValuesThatCodeCannotRead: a release does not run on a value that it would lose. The actor moves to another release, or waits.
func TestValuesThatCodeCannotRead(t *testing.T) {
	t.Parallel()
	for language, command := range map[string][]string{
		"Node": {"node", "testdata/till.mjs"}, "Python": {rig.Python(t), "testdata/till.py"}, "Java": append(rig.Java(t, "testdata"), "Tills"),
	} {
		for name, scenario := range map[string]func(tills){
			"NewInput": tills.newInput, "Converted": tills.converted, "NewField": tills.newField, "Renames": tills.renames,
			"AcceptedField": tills.acceptedField, "RollBack": tills.rollBack,
		} {
			inParallel(t, language+"/"+name, func(t *testing.T) {
				server := rig.Start(t, "serve", nil, rig.Pawl(t), "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--durability", "process")
				scenario(tills{t, command, "http://" + strings.Fields(server.Line(" tcp="))[0]})
			})
		}
	}
}

// tills runs the releases of one language against a server.
type tills struct {
	*testing.T
	command []string
	engine  string
}

// deploy starts a release, which has the name of its class as its version.
func (w tills) deploy(release string, args ...string) *rig.Process {
	env := append(sources(w.T), "PAWL_ENGINE="+w.engine, "PAWL_APP_VERSION="+release)
	p := rig.Start(w.T, release, env, w.command[0], slices.Concat(w.command[1:], []string{release}, args)...)
	p.Line("hosting")
	return p
}

func retire(p *rig.Process) {
	p.Apply(system.Terminate)
	p.Wait()
}

// pawl returns all that a command prints, also if it fails.
func (w tills) pawl(args ...string) string {
	ctx, cancel := context.WithTimeout(w.Context(), rig.Patience)
	defer cancel()
	out, _ := exec.CommandContext(ctx, rig.Pawl(w.T), append([]string{"--engine", w.engine}, args...)...).CombinedOutput()
	return strings.TrimSpace(string(out))
}

func (w tills) want(result string, call ...string) {
	w.Helper()
	if got := w.pawl(append([]string{"call"}, call...)...); got != result {
		w.Fatalf("%q gives %s, not %s", call, got, result)
	}
}

func (w tills) comesToPrint(text string, args ...string) {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.Context(), rig.Patience)
	defer cancel()
	for out := w.pawl(args...); !strings.Contains(out, text); out = w.pawl(args...) {
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			w.Fatalf("no %q in\n%s", text, out)
		}
	}
}

// wantHeld sends a payment, waits until it is held for a reason, and returns its id.
func (w tills) wantHeld(reason, payment string, flags ...string) (id string) {
	w.Helper()
	id = w.pawl(append([]string{"tell", "Till/a", "pay", payment, "--id-only"}, flags...)...)
	w.comesToPrint(reason, "invocations", "show", id)
	return id
}

func (w tills) wantResult(id, result string) {
	w.Helper()
	w.comesToPrint(id, "invocations", "ls", "--status", "done", "-o", "id")
	if got := w.pawl("invocations", "wait", id); got != result {
		w.Fatalf("the payment gives %s, not %s", got, result)
	}
}

func (w tills) newInput() {
	w.deploy("Euro")
	w.want("7", "Till/a", "pay", `{"cents":7,"source":"web"}`) // an outside caller may send further fields
	if euros := w.deploy("AnyCurrency", "yen").Line("euros: "); euros != "0" {
		w.Errorf("the tills have booked %s euros for yen", euros)
	}
}

func (w tills) converted() {
	retire(w.deploy("Euro"))
	canary := w.deploy("Converting")
	w.want("5", "Till/a", "pay", `{"cents":5}`)
	retire(canary)
	w.deploy("Euro")
	held := w.wantHeld(`the durable field "tenths"`, `{"cents":1}`)
	w.comesToPrint("bad_state", "call", "Till/a", "show")
	w.deploy("Converting")
	w.wantResult(held, "1")
}

func (w tills) newField() {
	retire(w.deploy("Euro"))
	next := w.deploy("Noted")
	w.want(`"none"`, "Till/a", "swap", `"kept"`)
	retire(next)
	old := w.deploy("Euro")
	w.want("5", "Till/a", "pay", `{"cents":5}`)
	retire(old)
	w.deploy("Noted")
	w.want(`"kept"`, "Till/a", "swap", `""`)
}

func (w tills) renames() {
	p := w.deploy("Euro")
	w.want("500", "Till/a", "pay", `{"cents":500}`)
	retire(p)
	p = w.deploy("RenamedInput")
	held := w.wantHeld(`the input of Till.pay has the field "cents"`, `{"cents":10}`, "--delay", "1ms")
	retire(p)
	p = w.deploy("RenamedMember")
	w.comesToPrint(`the stored Till.last has the field "cents"`, "invocations", "show", held)
	w.comesToPrint("bad_state", "call", "Till/a", "show")
	for _, next := range [][2]string{{"RenamedMap", "receipts"}, {"RenamedField", "sum"}} {
		retire(p)
		p = w.deploy(next[0])
		w.comesToPrint(`the durable field "`+next[1]+`"`, "invocations", "show", held)
	}
	w.deploy("RemovedField")
	w.wantResult(held, "10")
}

func (w tills) acceptedField() {
	first := w.deploy("Euro")
	w.want("500", "Till/a", "pay", `{"cents":500}`)
	retire(first)
	next := w.deploy("RenamedField")
	held := w.wantHeld(`the durable field "sum"`, `{"cents":10}`)
	w.pawl("invocations", "resume", held, "--accept", "loss")
	w.wantResult(held, "10")
	retire(next)
	w.deploy("RenamedField")
	w.want("11", "Till/a", "pay", `{"cents":1}`)
}

func (w tills) rollBack() {
	retire(w.deploy("Euro"))
	next := w.deploy("AnyCurrency")
	w.want("0", "Till/a", "pay", `{"cents":100,"currency":"JPY"}`)
	w.want("0", "Till/b", "pay", `{"cents":100,"currency":"JPY"}`)
	w.want("100", "Till/empty", "pay", `{"cents":100}`)
	retire(next)
	old := w.deploy("Euro")
	w.want("101", "Till/empty", "pay", `{"cents":1}`)
	held := w.wantHeld(`the stored Till.last has the field "currency"`, `{"cents":100}`) // Python and Java see no change of last
	w.want("0", "Till/a", "show")
	w.pawl("invocations", "resume", held, "--accept", "loss")
	w.wantResult(held, "100")
	if last := w.pawl("state", "get", "Till/a", "last"); strings.Contains(last, "currency") {
		w.Errorf("after the accepted loss, the till has %s", last)
	}
	w.want("102", "Till/a", "pay", `{"cents":2}`)
	retire(old)
	w.deploy("RemovedCurrency")
	w.want("3", "Till/b", "pay", `{"cents":3}`)
}
