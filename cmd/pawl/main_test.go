package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"pawl": main, "narrator": narrator, "bank": bank, "node": node, "clerk": clerk, "shelf": shelf, "store": store, "till": till, "depot": depot, "biller": biller, "buggypawl": buggyPawl})
}

// TestScripts runs testdata/script/*.txtar: the command line against the
// program bank, which is an application on the local engine in ./data.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }

func TestBenchmarkCommands(t *testing.T) {
	if testing.Short() {
		t.Skip("runs each benchmark")
	}
	runScripts(t, "testdata/bench")
}

func runScripts(t *testing.T, dir string) {
	t.Helper()
	testscript.Run(t, testscript.Params{
		Dir:                 dir,
		RequireExplicitExec: true,
		Setup: func(env *testscript.Env) error { // servers write the user's token
			home := t.TempDir()
			env.Setenv("HOME", home)
			env.Setenv("USERPROFILE", home)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"ready": ready, "exits": exits, "sees": sees, "readnode": readnode, "port": port, "certificates": certificates,
			"hosted": hosted, "settles": settles, "requests": requests, "keep": keep, "shows": shows, "random": random, "files": files,
		},
	})
}

// ready waits until the program answers at data/pawl.sock.
func ready(ts *testscript.TestScript, _ bool, _ []string) {
	path := ts.MkAbs("data/pawl.sock")
	for range 6000 {
		if c, err := net.Dial("unix", path); err == nil { //nolint:noctx // a test
			_ = c.Close()
			return
		}
		time.Sleep(5 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("nobody answers at %s", path)
}

// hosted waits until a worker that has joined hosts a type: hosted Account.
func hosted(ts *testscript.TestScript, _ bool, args []string) {
	for range 600 {
		if ts.Exec("pawl", "ps", "-o", "json") == nil && strings.Contains(ts.ReadFile("stdout"), strconv.Quote(args[0])) {
			return
		}
		time.Sleep(100 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("nobody hosts %s", args[0])
}

// settles waits until the list of invocations has one in a status, and prints the list:
// settles ID parked ['and says so'].
func settles(ts *testscript.TestScript, _ bool, args []string) {
	for range 600 {
		ts.Check(ts.Exec("pawl", "invocations", "ls"))
		for line := range strings.Lines(ts.ReadFile("stdout")) {
			if f := strings.Fields(line); f[0] == args[0] && f[1] == args[1] && (len(args) < 3 || strings.Contains(line, args[2])) {
				return
			}
		}
		time.Sleep(100 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("%s is never %s: %s", args[0], args[1], ts.ReadFile("stdout"))
}

// shows runs a command until its output has a text: shows '3 queued' pawl waits.
func shows(ts *testscript.TestScript, _ bool, args []string) {
	for range 600 {
		if ts.Exec(args[1], args[2:]...) == nil && strings.Contains(ts.ReadFile("stdout"), args[0]) {
			return
		}
		time.Sleep(100 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("never %q: %s", args[0], ts.ReadFile("stdout"))
}

// port puts a free port of the loopback into a variable.
func port(ts *testscript.TestScript, _ bool, args []string) {
	p, err := ports.Free(1)
	ts.Check(err)
	ts.Setenv(args[0], strconv.Itoa(p))
}

// certificates makes a directory with an authority, and what it has signed for a
// node: ca.pem, node.pem and node.key.
func certificates(ts *testscript.TestScript, _ bool, args []string) {
	dir := ts.MkAbs(args[0])
	ts.Check(os.Mkdir(dir, 0o700))
	ts.Check(tlstest.Make(dir, "node"))
}

// sees waits until a file has a text: sees told.txt alice.
func sees(ts *testscript.TestScript, _ bool, args []string) {
	path := ts.MkAbs(args[0])
	for range 6000 {
		if b, err := os.ReadFile(path); err == nil && strings.Contains(string(b), args[1]) {
			return
		}
		time.Sleep(10 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("%s never has %q", args[0], args[1])
}

// exits runs a command and wants an exit code: exits 3 pawl call x/y z.
func exits(ts *testscript.TestScript, _ bool, args []string) {
	err := ts.Exec(args[1], args[2:]...)
	code := 0
	if e, ok := errors.AsType[interface {
		error
		ExitCode() int
	}](err); ok {
		code = e.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if fmt.Sprint(code) != args[0] {
		ts.Fatalf("exit code %d, want %s", code, args[0])
	}
}

// keep puts what the last command has printed into a variable: keep ID. A further argument names a file instead.
func keep(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv(args[0], strings.TrimSpace(ts.ReadFile(slices.Concat(args, []string{"stdout"})[1])))
}

// requests sends an HTTP request with headers, and an empty object if it has a body, and
// wants a status: requests 200 GET URL 'Host: x'. It prints the answer.
func requests(ts *testscript.TestScript, _ bool, args []string) {
	r, err := http.NewRequestWithContext(context.Background(), args[1], args[2], strings.NewReader("{}"))
	ts.Check(err)
	if r.Method == http.MethodGet {
		r.Body, r.ContentLength = nil, 0
	}
	for _, line := range args[3:] {
		k, v, _ := strings.Cut(line, ": ")
		if r.Header.Set(k, v); k == "Host" {
			r.Host = v
		}
	}
	resp, err := http.DefaultClient.Do(r)
	ts.Check(err)
	b, err := io.ReadAll(resp.Body)
	ts.Check(errors.Join(err, resp.Body.Close()))
	if fmt.Fprintf(ts.Stdout(), "%s", b); fmt.Sprint(resp.StatusCode) != args[0] {
		ts.Fatalf("%s %s, want %s", resp.Status, b, args[0])
	}
}

// Account is an actor of the program bank.
type Account struct {
	balance pawl.Value[int64] `pawl:",index"`
	notes   pawl.Map[string, string]
}

type deposit struct {
	Amount int64 `json:"amount"`
}

// Deposit adds to the balance.
func (a *Account) Deposit(ctx context.Context, d deposit) (int64, error) {
	if d.Amount < 0 {
		return 0, errNegative
	}
	return a.balance.Update(ctx, func(b int64) int64 { return b + d.Amount }), nil
}

var errNegative = errors.New("the amount is negative")

// Balance only reads.
func (a *Account) Balance(ctx context.Context, _ pawl.None) (int64, error) {
	return a.balance.Get(ctx), nil
}

type note struct{ Key, Text string }

// Note keeps a note; it has no result.
func (a *Account) Note(ctx context.Context, n note) (pawl.None, error) {
	a.notes.Set(ctx, n.Key, n.Text)
	return pawl.None{}, nil
}

// Panic panics.
func (a *Account) Panic(context.Context, pawl.None) (pawl.None, error) { panic("on purpose") }

// Slow runs until there is something in the file, or its attempt ends.
func (a *Account) Slow(ctx context.Context, file string) (string, error) {
	for ctx.Err() == nil {
		if b, err := os.ReadFile(file); err == nil && len(b) > 0 {
			return string(b), nil
		}
		time.Sleep(time.Millisecond) //nolint:forbidigo // waits for another process
	}
	return "", ctx.Err()
}

// Die kills the process. The first attempt waits until its caller asks for the outcome, and so has the id of the invocation.
func (a *Account) Die(ctx context.Context, _ pawl.None) (pawl.None, error) {
	stacks := make([]byte, 4<<20)
	for pawl.Attempt(ctx) == 1 && !strings.Contains(string(stacks[:runtime.Stack(stacks, true)]), "v1.(*Handler).outcome") {
		time.Sleep(10 * time.Millisecond) //nolint:forbidigo // the caller is another process
	}
	_ = system.Kill(os.Getpid())
	select {}
}

// bank is the program, on the engine that its argument names, or its own in ./data.
func bank() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	pawl.RegisterError("bank.negative", errNegative)
	dir, _ := filepath.Abs("data")
	url := "local:" + dir
	if len(os.Args) > 1 {
		url = os.Args[1]
	}
	app, err := pawl.Open(ctx, url, pawl.Config{
		App: "bank", Component: "teller", Logger: slog.New(slog.DiscardHandler), DrainTimeout: 100 * time.Millisecond,
	})
	if err == nil {
		pawl.Register[Account](app, pawl.ReadOnly((*Account).Balance), pawl.MaxAttempts(2))
		err = app.Run(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
