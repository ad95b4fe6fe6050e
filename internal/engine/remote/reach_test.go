package remote_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
)

// TestOpenWaitsForItsServer: a worker may start before its server, whose directory may
// not be there yet. A caller that does not wait gets the cause.
func TestOpenWaitsForItsServer(t *testing.T) {
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	for name, open := range map[string]func() (engine.Engine, error){
		"at once": func() (engine.Engine, error) {
			return engine.Open(t.Context(), "pawl:"+dir, engine.Options{NoWait: true})
		},
		"in its time":  func() (engine.Engine, error) { return engine.Open(ctx, "pawl:"+dir, engine.Options{}) },
		"over TCP too": func() (engine.Engine, error) { return engine.Open(ctx, "pawl://127.0.0.1:1", engine.Options{}) },
	} {
		_, err := open()
		if !errors.Is(err, engine.ErrUnavailable) || !strings.Contains(err.Error(), "is pawl serve running there?") {
			t.Errorf("gives up %s: %v", name, err)
		}
	}

	said := make(said, 1)
	opened := make(chan error, 1)
	go func() {
		eng, err := engine.Open(t.Context(), "pawl:"+dir, engine.Options{App: "world", Logger: slog.New(slog.NewTextHandler(said, nil))})
		if err == nil {
			err = eng.Close()
		}
		opened <- err
	}()
	if text := <-said; !strings.Contains(text, "waiting for the engine's server") {
		t.Errorf("it says %s", text)
	}
	serveIn(t, dir, localtest.New("process").Open(t, engine.Options{App: "world"}), remote.ServerConfig{App: "world"})
	if err := <-opened; err != nil {
		t.Error(err)
	}
}

// said is a log that a test reads line by line.
type said chan string

func (s said) Write(p []byte) (int, error) {
	s <- string(p)
	return len(p), nil
}

// cue is a log that calls a function at each line with a text.
type cue struct {
	text string
	then func()
}

func (c cue) Write(line []byte) (int, error) {
	if strings.Contains(string(line), c.text) {
		c.then()
	}
	return len(line), nil
}

// TestJoinWaitsForItsOldSession: a worker that was killed and started again under its
// name is taken when its old session has ended, and not beside it.
func TestJoinWaitsForItsOldSession(t *testing.T) {
	_, url := serve(t, localtest.New("process").Open(t, engine.Options{App: "world"}), "tcp", remote.ServerConfig{App: "world"})
	address, query, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
	c := newCutter(t, address)
	var log *slog.Logger
	join := func(ctx context.Context, url string) (engine.Session, error) {
		eng, err := engine.Open(t.Context(), url, engine.Options{App: "world", Logger: log})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = eng.Close() })
		return eng.Join(ctx, engine.Worker{Name: "a", Types: hosting}, newSink())
	}
	first, err := join(t.Context(), "pawl://"+c.Addr().String()+"?"+query)
	if err != nil {
		t.Fatal(err)
	}
	const taken = "a process with that name is already connected"
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	log = slog.New(slog.NewTextHandler(cue{taken, cancel}, nil))
	if _, err := join(ctx, url); err == nil || !strings.Contains(err.Error(), taken) {
		t.Errorf("two of one name: %v", err)
	}
	c.dark.Store(true)
	for range 2 { // the probe's, and the session's
		_ = (<-c.conns).Close()
	}
	second, err := join(t.Context(), url)
	if err != nil || second.Number() <= first.Number() {
		t.Errorf("started again: %v, after session %d", err, first.Number())
	}
}

// failsThenHangs is a remote.Dialer whose second attempt ends with its context.
type failsThenHangs struct {
	tried  bool
	cancel context.CancelFunc
}

func (*failsThenHangs) String() string { return "nowhere" }

func (d *failsThenHangs) Dial(ctx context.Context) (net.Conn, string, error) {
	if !d.tried {
		d.tried = true
		return nil, "", remote.ErrNoLeader
	}
	d.cancel()
	return nil, "", ctx.Err()
}

func TestGivingUpNamesTheCause(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := remote.Connect(ctx, &failsThenHangs{cancel: cancel}, engine.Options{}); !errors.Is(err, remote.ErrNoLeader) {
		t.Error(err)
	}
}
