package hosts

import (
	"context"
	"errors"
	"net"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/queue/replica"
)

// Host is one of the hosts of an engine. Its methods are safe for concurrent use.
type Host struct {
	cfg   Config
	lobby *remote.Lobby
	peers atomic.Pointer[inlet.Listener]   // of the present opening of the engine
	kept  atomic.Pointer[local.Replicated] // nil: the host is a standby
}

// New returns a host, which takes part from Run on. The hosts in cfg have been checked by Find.
func New(cfg Config) *Host {
	h := &Host{cfg: cfg, lobby: remote.NewLobby(cfg.Options.App, cfg.Token)}
	h.cfg.Server.Last = func() (engine.Position, error) { return local.LastRecord(cfg.Engine, cfg.Options) }
	h.lobby.Tokens, h.lobby.Last = cfg.Server.Tokens, h.cfg.Server.Last
	return h
}

// Run is a standby and the leader in turn, until ctx ends. It returns an error if the host
// cannot continue, as when its disk has failed. It is called once.
func (h *Host) Run(ctx context.Context) error {
	for {
		h.cfg.Options.Logger.Info("this host is a standby")
		err := h.turn(ctx)
		deposed := errors.Is(err, replica.ErrTenureOver)
		if ctx.Err() != nil && (deposed || errors.Is(err, local.ErrRefill) || errors.Is(err, context.Cause(ctx))) {
			return nil
		}
		switch {
		case errors.Is(err, local.ErrRefill):
			h.cfg.Options.Logger.Warn("the state of this host is of no use", "error", err)
		case !deposed:
			return err
		}
	}
}

// turn waits until this host is the leader, and serves the engine until its tenure or ctx ends.
func (h *Host) turn(ctx context.Context) error {
	peers := inlet.New(peer{&h.cfg, h.cfg.Hosts[h.cfg.Self]})
	defer peers.Close()
	h.peers.Store(peers)
	eng, err := local.OpenReplicated(ctx, h.cfg.Engine, h.cfg.replica(peers), h.cfg.Options)
	if err != nil {
		return err
	}
	cfg := h.cfg.Server
	cfg.Epoch = eng.Epoch()
	server, err := remote.NewServer(eng, cfg)
	if err != nil {
		return errors.Join(err, eng.Close())
	}
	h.kept.Store(eng)
	h.lobby.LeadTo(server)
	h.cfg.Options.Logger.Info("this process keeps the engine running, as the new leader", "epoch", cfg.Epoch)
	select {
	case <-eng.Over():
		err = eng.Err()
	case <-ctx.Done():
	}
	h.lobby.LeadTo(nil)
	h.kept.Store(nil)
	return errors.Join(err, server.Close(), eng.Close())
}

// ReceiveHost takes a connection from another host.
func (h *Host) ReceiveHost(c net.Conn) {
	if l := h.peers.Load(); l != nil {
		l.Offer(c)
		return
	}
	_ = c.Close() // the other host connects again
}

// SendState takes a connection from a host that asks for the leader's state. It may block, but not beyond the end of ctx.
func (h *Host) SendState(ctx context.Context, c net.Conn) {
	if eng := h.kept.Load(); eng != nil {
		eng.SendState(ctx, c)
		return
	}
	_ = c.Close() // the other host asks again
}

// ReceiveWorker takes a connection from a worker. It may block, but not beyond the end of ctx.
func (h *Host) ReceiveWorker(ctx context.Context, c net.Conn) { h.lobby.Receive(ctx, c) }

// Connect opens the engine for workers in this process, whichever host is the leader. It
// waits for a leader until ctx ends.
func (h *Host) Connect(ctx context.Context) (engine.Engine, error) {
	var all []remote.Dialer
	for _, addr := range h.cfg.Hosts {
		all = append(all, peer{&h.cfg, addr})
	}
	c, err := remote.ConnectHosts(ctx, all, h.cfg.Options)
	if err != nil {
		return nil, err
	}
	return client{c, h}, nil
}

// client is the engine as the process of a host sees it.
type client struct {
	*remote.Client
	host *Host
}

// Leaders implements engine.Kept.
func (c client) Leaders(ctx context.Context) []engine.Leader {
	if eng := c.host.kept.Load(); eng != nil {
		return eng.Leaders(ctx)
	}
	return nil
}
