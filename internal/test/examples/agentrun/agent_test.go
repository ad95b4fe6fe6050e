//go:build packages

package main

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

var picture = flag.String("picture", "", "write a screenshot to this file")

const history = `user: Where is my order 17?
assistant: Let me look up order 17, and ask the carrier about its parcel.
call: find_order {"order": 17}
call: track_parcel {"order": 17}
tool: order 17: a teapot, $24.00
tool: parcel 17: damaged in transit
assistant: The teapot was damaged in transit. I am sorry about that, and would like to refund it in full.
call: refund {"order": 17}
tool: order 17: $24.00 refunded
assistant: The $24.00 are on their way back to your card, and should arrive within three working days.`

// agent is the example with a browser before it.
type agent struct {
	*testing.T
	*browser.Page
	dir    string
	port   int
	server *spawn.Process
}

func newAgent(t *testing.T) *agent {
	t.Setenv("OPENAI_BASE_URL", "")
	t.Setenv("PAWL_ENGINE", "")
	rig.PIP(t, rig.Root(t)+"/sdk/python")
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	a := &agent{T: t, Page: browser.Open(t), dir: t.TempDir(), port: port}
	a.start()
	a.open("acme")
	return a
}

func (a *agent) start() {
	server, err := serve(a.Context(), rig.Root(a), rig.Pawl(a), a.dir, a.port)
	if err != nil {
		a.Fatal(err)
	}
	a.server = server
	a.Cleanup(func() {
		server.KillGroup()
		if <-server.Silent(); a.Failed() {
			a.Log(server.Output())
		}
	})
}

// open loads the page, which then notes each text that it shows as being typed.
func (a *agent) open(tenant string) {
	a.Page.Go(fmt.Sprintf("http://127.0.0.1:%d/?tenant=%s", a.port, tenant))
	a.Shows("#budget", "tokens left")
	a.Eval(`window.typed = []; new MutationObserver(() => typed.push(typing.textContent)).observe(typing, { childList: true })`, nil)
}

func (a *agent) say(prompt string) {
	a.Fill("input", prompt)
	a.Click("button", "Send")
}

func (a *agent) shown() (text string) {
	a.Eval(`[...document.querySelectorAll('#history p')].map(p => p.className + ': ' + p.textContent).join('\n')`, &text)
	return text
}

func (a *agent) python(code string) string {
	cmd := exec.CommandContext(a.Context(), rig.Python(a), "-c", code)
	cmd.Dir = a.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		a.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

// awaitTool waits until a tool has reached the shop, and has not answered yet.
func (a *agent) awaitTool(name string) {
	a.python(`import sqlite3, time
for _ in range(6000):
    try:
        if sqlite3.connect("shop.sqlite3").execute("SELECT 1 FROM requests WHERE tool = '` + name + `'").fetchone(): break
    except sqlite3.OperationalError: pass
    time.sleep(0.01)
else: raise SystemExit("the tool has not run")`)
}

func TestAgentSurvivesKills(t *testing.T) {
	a := newAgent(t)
	a.say("Where is my order 17?")
	a.Shows("#typing", "Let me look")
	a.server.Kill()
	a.start()
	a.awaitTool("track_parcel")
	a.server.KillGroup()
	a.start()
	a.Shows("#typing", "The teapot was")
	a.Shows("#approval", "Run refund")
	if *picture != "" {
		a.Size(760, 470)
		a.Screenshot(*picture)
	}
	a.server.KillGroup()
	a.Click("button", "Approve") // while the server is away
	a.start()
	a.awaitTool("refund")
	a.server.Kill()
	a.start()
	a.Shows("#history", "three working days.")
	a.Shows("button", "Send")
	a.Wait(`typing.textContent === ''`)
	if diff := cmp.Diff(history, a.shown()); diff != "" {
		t.Error(diff)
	}
	var typed []string
	a.Eval("typed", &typed)
	for _, text := range typed {
		if !strings.Contains(history, "assistant: "+text) {
			t.Errorf("the page has shown %q", text)
		}
	}
	keys := a.python(`import sqlite3
print(sqlite3.connect("shop.sqlite3").execute("SELECT tool, count(key) FROM requests GROUP BY tool").fetchall())`)
	if keys != "[('find_order', 1), ('refund', 1), ('track_parcel', 1)]\n" {
		t.Errorf("the tools ran under so many keys: %s", keys)
	}
	a.open("acme")
	a.Shows("#history", "three working days.")
	if got := a.shown(); got != history {
		t.Errorf("after a reload:\n%s", got)
	}
}

func TestAgentStops(t *testing.T) {
	a := newAgent(t)
	a.say("Hello")
	a.Shows("#typing", "I am a scripted")
	a.Click("button", "Stop")
	a.Shows(".note", "Stopped.")
	if got := a.shown(); !strings.Contains(got, "assistant: I am a scripted") || strings.Contains(got, "my words") {
		t.Errorf("after a stop in mid-sentence:\n%s", got)
	}
	a.say("And order 5?")
	a.Shows("#approval", "Run refund")
	a.Click("button", "Stop")
	a.Shows("button", "Send")
	a.Wait(`document.querySelectorAll('.note').length === 2`)
	if got := a.shown(); !strings.HasSuffix(got, "tool: not run\nnote: Stopped.") {
		t.Errorf("after a stop before the approval:\n%s", got)
	}
	if out, err := exec.CommandContext(t.Context(), rig.Pawl(t), "--engine", a.dir+"/data", "call", "Budget/acme", "spend", "100000").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	a.say("Hello again")
	a.Shows(".note", "the budget is used up")
	a.open("other")
	a.Shows("#budget", "100,000 tokens left")
}

// TestAgentWithRealServers gives the example, without its page, the streams and errors that real servers send.
func TestAgentWithRealServers(t *testing.T) {
	root := rig.Root(t)
	path := strings.Join([]string{rig.PIP(t, root+"/sdk/python"), root + "/sdk/python", root + "/examples/agent"}, string(filepath.ListSeparator))
	cmd := exec.CommandContext(t.Context(), rig.Python(t), root+"/internal/test/examples/agentrun/testdata/servers.py")
	cmd.Dir, cmd.Env = t.TempDir(), append(cmd.Environ(), path, "PAWL_BIN="+rig.Pawl(t))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// While the server is away, nginx answers 502, at which an EventSource gives up.
func TestAgentBehindNginx(t *testing.T) {
	a := newAgent(t)
	a.Page.Go(rig.Nginx(t, fmt.Sprint("http://127.0.0.1:", a.port)))
	a.Shows("#budget", "tokens left")
	a.Eval(`for (let i = 0; i < 3; i++) document.body.append(Object.assign(document.createElement('iframe'), { src: '/', hidden: true }))`, nil) // as further tabs
	a.Eval(`window.opened = 0; window.EventSource = class extends EventSource { constructor(url) { super(url); opened++ } }`, nil)
	a.server.KillGroup()
	<-a.server.Silent()
	a.Wait(`opened > 0`)
	a.start()
	a.say("Where is my order 17?")
	a.Shows("#approval", "refund")
}
