package remote_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
)

// uncommitting is an engine whose commits take longer than a join may.
type uncommitting struct{ remote.Host }

func (uncommitting) JoinLasting(ctx context.Context, _ engine.Claim, _ engine.Handler) (engine.Lasting, error) {
	<-ctx.Done()
	return nil, context.Cause(ctx)
}

// A refusal that was written after the deadline of the handshake reached the worker as "tls: bad record MAC".
func TestSlowJoinIsRefusedOverTLS(t *testing.T) {
	t.Parallel()
	ca := tlstest.New(t, "ours")
	own := ca.Pair(t, "node")
	cfg, err := tlsfiles.Server(own, ca.Authority())
	if err != nil {
		t.Fatal(err)
	}
	s, err := remote.NewServer(uncommitting{localtest.New("process").Open(t, engine.Options{App: "world"}).(remote.Host)}, remote.ServerConfig{App: "world"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.Serve(tls.NewListener(l, cfg), "")
	eng, err := engine.Open(t.Context(), "pawl://"+l.Addr().String()+parameters(ca.Authority(), own), engine.Options{App: "world", NoWait: true})
	if err != nil {
		t.Fatal(err)
	}
	defer eng.Close()
	if _, err := eng.Join(t.Context(), engine.Worker{Name: "a"}, newSink()); err == nil || !strings.Contains(err.Error(), "has not committed the join") {
		t.Errorf("the join ends with %v", err)
	}
}

// abandoning is an engine that gives a join up while an operator's act waits for the joining worker.
type abandoning struct {
	remote.Host
	synced chan (<-chan struct{})
}

func (e abandoning) JoinLasting(_ context.Context, _ engine.Claim, h engine.Handler) (engine.Lasting, error) {
	e.synced <- h.(engine.Distant).Sync()
	return nil, errors.New("the join is given up")
}

func TestAFailedJoinHoldsUpNoOperator(t *testing.T) {
	t.Parallel()
	host := abandoning{localtest.New("process").Open(t, engine.Options{App: "world"}).(remote.Host), make(chan (<-chan struct{}), 1)}
	_, url := serve(t, host, "tcp", remote.ServerConfig{App: "world"})
	eng, err := engine.Open(t.Context(), url, engine.Options{App: "world", NoWait: true})
	if err != nil {
		t.Fatal(err)
	}
	defer eng.Close()
	if _, err := eng.Join(t.Context(), engine.Worker{Name: "a"}, newSink()); err == nil || !strings.Contains(err.Error(), "the join is given up") {
		t.Fatalf("the join ends with %v", err)
	}
	select {
	case <-<-host.synced:
	default:
		t.Error("the operator still waits for a component whose join has failed")
	}
}
