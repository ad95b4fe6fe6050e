//go:build packages

package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// peers are the programs in testdata, by the type that they host.
var peers = map[string][]string{"Node": {"node", "testdata/peer.mjs"}, "Python": {"testdata/peer.py"}, "Java": {"Peer"}}

func startPeer(t *testing.T, typ string, env []string, args ...string) *rig.Process {
	command := slices.Concat(peers[typ], args)
	switch typ {
	case "Python":
		command = append([]string{rig.Python(t)}, command...)
	case "Java":
		command = append(rig.Java(t, "testdata"), command...)
	}
	return rig.Start(t, typ, append(sources(t), env...), command[0], command[1:]...)
}

// stopped collects the languages that have caught it by its class.
type stopped struct {
	Path string `json:"path"`
}

func (*stopped) Error() string { return "the end" }

func init() { pawl.RegisterErrorType[*stopped]("Stopped") }

type Go struct{}

var lingers = make(chan bool, 1)

func (*Go) PassOn(ctx context.Context, route []string) (pawl.None, error) {
	var err error = &stopped{}
	if slices.Equal(route, []string{"linger"}) {
		return pawl.Act(ctx, "linger", func(ctx context.Context) (pawl.None, error) {
			lingers <- true
			<-ctx.Done()
			return pawl.None{}, ctx.Err()
		}, pawl.ReadStep) // after an effect the callers would outlast the cancel
	}
	if len(route) > 0 {
		rest, _ := json.Marshal(route[1:])
		_, err = pawl.CallRaw(ctx, route[0], "a", "PassOn", rest)
	}
	if e, ok := errors.AsType[*stopped](err); ok {
		err = fmt.Errorf("wrapped: %w", &stopped{e.Path + "G"})
	}
	return pawl.None{}, err
}

// TestFourLanguages: a Go program accepts all SDKs. Each language calls each other one by its
// own spelling, also back into actors that wait, and catches their errors by class. A cancel
// passes through all of them.
func TestFourLanguages(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "pawl") //nolint:usetesting // a socket's path is short
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "four"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[Go](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx := app.Context(t.Context())
	for typ := range peers {
		startPeer(t, typ, []string{"PAWL_ENGINE=unix:" + dir + "/pawl.sock"}).Line("hosting")
		if got, err := pawl.CallRaw(ctx, typ, "a", "ReadCount", nil); string(got) != "0" {
			t.Errorf("%s.ReadCount gives %s, %v", typ, got, err)
		}
	}
	_, err = pawl.Call(ctx, pawl.Actor[*Go]("a"), (*Go).PassOn, strings.Fields("Node Python Go Python Node Go Java Node Java Python Java Go"))
	if e, ok := errors.AsType[*stopped](err); !ok || e.Path != "GJPJNJGNPGPNG" {
		t.Errorf("%#v, %v", e, err)
	}

	chain := pawl.Go(ctx, pawl.Actor[*Go]("b"), (*Go).PassOn, strings.Fields("Node Python Java Go linger"))
	<-lingers
	began := time.Now() //nolint:forbidigo // it is logged
	if err := chain.Cancel(ctx, "enough"); err != nil {
		t.Fatal(err)
	}
	_, err = chain.Wait(ctx)
	t.Logf("the chain has ended %v after its cancel", time.Since(began)) //nolint:forbidigo // it is logged
	if status, _ := chain.Status(ctx); !errors.Is(err, pawl.ErrCanceled) || status.Status != pawl.StatusCanceled {
		t.Errorf("after a cancel it is %s: %v", status.Status, err)
	}
}

// TestServerIsKilled: over mutual TLS with a token, calls count once while pawl serve is killed,
// and pawl drain ends the applications.
func TestServerIsKilled(t *testing.T) {
	t.Parallel()
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	authority := tlstest.New(t, "ca")
	pair := authority.Pair(t, "host")
	ca, cert, key := string(authority.Authority()), pair.Cert, pair.Key
	dir, address, token := t.TempDir(), fmt.Sprint("127.0.0.1:", port), "PAWL_TOKEN=0123456789abcdef0123456789abcdef"
	serve := func() *rig.Process {
		return rig.Start(t, "serve", []string{token}, rig.Pawl(t), "serve", "--data", dir, "--listen", address, "--durability", "process",
			"--tls-cert", cert, "--tls-key", key, "--client-ca", ca)
	}
	server, engine := serve(), fmt.Sprintf("PAWL_ENGINE=https://%s?ca=%s&cert=%s&key=%s", address, ca, cert, key)
	server.Line("msg=serving")
	distrustful := startPeer(t, "Java", []string{strings.Replace(engine, ca, string(tlstest.New(t, "other").Authority()), 1), token})
	distrustful.Line("PKIX path")
	distrustful.Kill()
	for typ := range peers {
		startPeer(t, typ, []string{engine, "PAWL_TOKEN=wrong"}).Line("401 Unauthorized: check PAWL_TOKEN")
		app := startPeer(t, typ, []string{engine, token}, "600")
		for _, n := range []string{"20.", "300."} {
			app.Line("counted " + n)
			server.Kill()
			server = serve()
		}
		app.Line("counted 600.")
		server.Line("msg=serving")
		run(t, "", nil, rig.Pawl(t), "--engine", dir, "call", typ+"/own", "add", "0") // it has connected
		for name := range strings.FieldsSeq(run(t, "", nil, rig.Pawl(t), "--engine", dir, "ps", "-o", "id")) {
			if strings.HasPrefix(name, strings.ToLower(typ)+"-") {
				run(t, "", nil, rig.Pawl(t), "--engine", dir, "drain", name)
			}
		}
		if code := app.Wait(); code != 0 {
			t.Errorf("%s: the exit code after a drain is %d", typ, code)
		}
	}
}

// TestOnlyTheOwnersProgramsConnect: with no setting, a program finds the token that pawl serve has made for its user.
func TestOnlyTheOwnersProgramsConnect(t *testing.T) {
	t.Parallel()
	home := "HOME=" + t.TempDir()
	server := rig.Start(t, "serve", []string{home}, rig.Pawl(t), "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--durability", "process")
	engine := "PAWL_ENGINE=http://" + strings.Replace(server.Line(" tcp="), "127.0.0.1", "localhost", 1)
	for typ := range peers {
		startPeer(t, typ, []string{engine}).Line("401 Unauthorized: check PAWL_TOKEN")
		startPeer(t, typ, []string{engine, home}, "20").Line("counted 20.")
	}
}

// TestProcessesShareADirectory: the second process uses the engine of the first one, and takes
// the directory over when that is killed.
func TestProcessesShareADirectory(t *testing.T) {
	t.Parallel()
	for first, second := range map[string]string{"Node": "Python", "Python": "Java", "Java": "Node"} {
		env := []string{"PAWL_ENGINE=local:" + t.TempDir() + "?durability=process"}
		owner := startPeer(t, first, env)
		owner.Line("hosting")
		guest := startPeer(t, second, env, "500")
		guest.Line("counted 20.")
		owner.Apply(system.KillGroup)
		guest.Line("counted 500.")
	}
}

// TestOnPostgres: an application reaches a shared engine through pawl serve, or through its own
// child. Its actors move from one way to the other when it is killed.
func TestOnPostgres(t *testing.T) {
	t.Parallel()
	engine := rig.Postgres(t, "").URL()
	server := rig.Start(t, "serve", nil, rig.Pawl(t), "serve", "--engine", engine, "--listen", "127.0.0.1:0")
	address := "http://" + strings.Fields(server.Line(" tcp="))[0]
	for typ := range peers {
		first := startPeer(t, typ, []string{"PAWL_ENGINE=" + address}, "20")
		first.Line("counted 20.")
		first.Kill()
		startPeer(t, typ, []string{"PAWL_ENGINE=" + engine}).Line("hosting")
		if got := run(t, "", nil, rig.Pawl(t), "--engine", address, "call", typ+"/own", "add", "1"); got != "21\n" {
			t.Errorf("%s counts %s", typ, got)
		}
	}
}

func TestWithoutAnEngine(t *testing.T) {
	t.Parallel()
	for typ := range peers {
		for variable, says := range map[string]string{"PAWL_BIN=/nowhere/pawl": "set PAWL_BIN", "PAWL_ENGINE=local:" + t.TempDir() + "?durability=high": "high"} {
			app := startPeer(t, typ, []string{variable})
			if app.Line(says); app.Wait() == 0 {
				t.Errorf("%s with %s succeeds", typ, variable)
			}
		}
	}
}
