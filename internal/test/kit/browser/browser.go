// Package browser drives a headless Chromium for tests, by the DevTools protocol over a pipe.
//
//	p := browser.Open(t)
//	p.Go(url)
//	p.Click("button", "Save")
//	p.Shows("h1", "Saved")
//
// Methods wait for their condition, and end the test if it does not come. An uncaught
// exception, a console.error or a violation of the content policy fails the test too.
package browser

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
)

// patience bounds every wait.
const patience = 5 * time.Minute

// Page is the one tab of a browser. It must be used by the goroutine of its test.
type Page struct {
	t        testing.TB
	commands *os.File
	answers  chan message // closed when the browser has ended
	sent     int
	session  string

	mu     sync.Mutex
	faults []string
}

// message is an answer or an event of the browser.
type message struct {
	ID             int
	Method         string
	Params, Result json.RawMessage
	Error          *struct{ Message string }
}

// Open starts a browser with a window of 1440 by 900 pixels, which ends with the test. It
// skips the test if the machine has no Chromium; tools/needs installs it.
func Open(t testing.TB) *Page {
	t.Helper()
	p := &Page{t: t, answers: make(chan message, 1)}
	p.start(find(t))
	var tab struct{ TargetID, SessionID string }
	p.Do("Target.createTarget", Params{"url": "about:blank"}, &tab)
	p.Do("Target.attachToTarget", Params{"targetId": tab.TargetID, "flatten": true}, &tab)
	p.session = tab.SessionID
	for _, domain := range []string{"Runtime", "Log"} {
		p.Do(domain+".enable", nil, nil)
	}
	p.Do("Emulation.setFocusEmulationEnabled", Params{"enabled": true}, nil)
	p.Size(1440, 900)
	return p
}

func find(t testing.TB) string {
	if runtime.GOOS == "windows" {
		t.Skip("a child process cannot inherit the pipes of the DevTools protocol on Windows")
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Skip("no Chromium: run tools/needs")
	return ""
}

func (p *Page) start(program string) {
	profile, err := os.MkdirTemp("", "browser") // not t.TempDir: killed processes may still write while it is removed
	p.check(err)
	in, commands, err := os.Pipe()
	p.check(err)
	defer in.Close()
	answers, out, err := os.Pipe()
	p.check(err)
	defer out.Close()
	cmd := exec.CommandContext(p.t.Context(), program, "--headless", "--remote-debugging-pipe", "--user-data-dir="+profile,
		"--no-sandbox", // containers lack its namespaces, and the pages are our own
		// The window's own pages and a spare renderer would take two thirds of the processor time of a start.
		"--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,WebUIReloadButton,SpareRendererForSitePerProcess",
		"--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--disable-sync", "--disable-extensions", "--disable-dev-shm-usage", "--no-proxy-server", "--hide-scrollbars", "--no-startup-window")
	cmd.ExtraFiles = []*os.File{in, out}
	group, err := system.StartGroup(cmd)
	p.check(err)
	p.commands = commands
	go p.read(answers)
	p.t.Cleanup(func() {
		group.Kill()
		_, _, _ = cmd.Wait(), commands.Close(), answers.Close()
		for range p.answers { // until read has ended
		}
		_ = os.RemoveAll(profile)
		for _, fault := range p.Faults() {
			p.t.Errorf("the page reported: %s", fault)
		}
	})
}

func (p *Page) read(from *os.File) {
	defer close(p.answers)
	for r := bufio.NewReader(from); ; {
		var m message
		b, err := r.ReadBytes(0)
		if err != nil || json.Unmarshal(b[:len(b)-1], &m) != nil {
			return
		}
		if m.ID != 0 {
			p.answers <- m
		} else if m.isFault() {
			p.mu.Lock()
			p.faults = append(p.faults, fmt.Sprintf("%.900s", m.Params))
			p.mu.Unlock()
		}
	}
}

// isFault reports whether an event is an error of the page. A failed request is none.
func (m *message) isFault() bool {
	has := func(s string) bool { return strings.Contains(string(m.Params), s) }
	return m.Method == "Runtime.exceptionThrown" ||
		m.Method == "Runtime.consoleAPICalled" && has(`"type":"error"`) ||
		m.Method == "Log.entryAdded" && has(`"level":"error"`) && !has(`"source":"network"`)
}

// Faults returns the errors that pages have reported since the last call. These no longer
// fail the test.
func (p *Page) Faults() (faults []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	faults, p.faults = p.faults, nil
	return faults
}

// Params are the parameters of a command.
type Params map[string]any

// Do sends a command of the DevTools protocol, and decodes its result unless result is nil.
func (p *Page) Do(method string, params Params, result any) {
	p.t.Helper()
	p.check(p.try(method, params, result))
}

func (p *Page) try(method string, params Params, result any) error {
	p.t.Helper()
	p.sent++
	b, err := json.Marshal(struct {
		ID      int    `json:"id"`
		Session string `json:"sessionId,omitempty"`
		Method  string `json:"method"`
		Params  Params `json:"params,omitempty"`
	}{p.sent, p.session, method, params})
	p.check(err)
	_, err = p.commands.Write(append(b, 0))
	p.check(err)
	select {
	case m, ok := <-p.answers:
		switch {
		case !ok:
			p.t.Fatalf("%s: the browser has ended", method)
		case m.Error != nil:
			return fmt.Errorf("%s: %s", method, m.Error.Message)
		case result != nil:
			return json.Unmarshal(m.Result, result)
		}
	case <-time.After(patience):
		p.t.Fatalf("%s: no answer of the browser after %v", method, patience)
	}
	return nil
}

func (p *Page) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
