package replica

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// protocol is what hosts speak after the handshake: frames, messages and control entries.
var protocol = handshake.Protocol{Name: "replica", Version: 3, Oldest: 3}

// identifying is the protocol with Config.Identify: in version 4 the rosters follow the greetings.
var identifying = handshake.Protocol{Name: protocol.Name, Version: 4, Oldest: protocol.Oldest}

// meeting is a handshake under way.
type meeting struct {
	h      *Host
	sock   net.Conn // of TCP
	raw    net.Conn // with TLS on it, if that is used
	mine   wire.Greeting
	theirs wire.Greeting
	roster core.Roster
}

// meet greets the peer, and returns once both sides have proved who they are. to
// is the host that is dialled, 0 for a connection that was accepted. The connection
// is closed when it fails.
func (h *Host) meet(ctx context.Context, raw net.Conn, to HostID) (*conn, error) {
	addr := raw.RemoteAddr().String()
	// A peer that says nothing is not waited for.
	ctx, cancel := context.WithTimeout(ctx, h.cfg.HeartbeatTimeout)
	defer cancel()
	stop := handshake.Expire(ctx, raw)
	m := &meeting{h: h, sock: raw, raw: raw}
	err := m.secure(ctx, to)
	if err == nil {
		err = m.shake(to)
	}
	if !stop() && err == nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		_ = m.sock.Close()
		return nil, &PeerError{Host: max(m.theirs.From, to), Addr: addr, Err: err}
	}
	return newConn(h, m), nil
}

// secure puts TLS on the connection.
func (m *meeting) secure(ctx context.Context, to HostID) error {
	if m.h.cfg.TLS == nil {
		return nil
	}
	cfg := m.h.cfg.TLS.Clone()
	cfg.MinVersion = tls.VersionTLS13
	var c *tls.Conn
	if to != 0 {
		// The name is checked once the peer has said who it is; the chain is here.
		cfg.ServerName = m.h.peer(to).Name
		cfg.InsecureSkipVerify = true //nolint:gosec // verifyChain does it, for one of two names
		cfg.VerifyConnection = func(s tls.ConnectionState) error { return verifyServer(s, cfg, m.h.peer(to)) }
		c = tls.Client(m.raw, cfg)
	} else {
		cfg.ClientAuth = tls.RequireAndVerifyClientCert
		c = tls.Server(m.raw, cfg)
	}
	if err := c.HandshakeContext(ctx); err != nil {
		return fmt.Errorf("TLS: %w", err)
	}
	m.raw = c
	return nil
}

func (m *meeting) shake(to HostID) error {
	spoken := protocol
	if m.h.members != nil {
		spoken = identifying
	}
	s, err := handshake.Greet(m.raw, spoken, m.h.cfg.Secret, to != 0)
	switch {
	case err != nil:
		return err
	case to != 0:
		err = m.dialled(s, to)
	default:
		err = m.accepted(s)
	}
	if err != nil || m.h.members == nil {
		return err
	}
	return m.identify(s, to != 0)
}

func (m *meeting) dialled(s *handshake.Handshake, to HostID) error {
	s.Renew(m.h.cfg.Secrets)
	if err := m.greet(s, to); err != nil {
		return err
	}
	if err := m.hear(s); err != nil {
		return err
	}
	return m.mine.Meets(m.theirs)
}

func (m *meeting) accepted(s *handshake.Handshake) error {
	s.Renew(m.h.cfg.Secrets)
	if err := m.hear(s); err != nil {
		return err
	}
	if err := m.admit(); err != nil {
		_ = s.Say(wire.Refusal(err)) // the connection ends either way
		return err
	}
	return m.greet(s, m.theirs.From)
}

// admit checks that the peer may connect here.
func (m *meeting) admit() error {
	peer := m.h.peer(m.theirs.From)
	if m.theirs.From < m.h.cfg.Self || peer.ID == 0 {
		return fmt.Errorf("%w: host %d may not connect here: it is not in the configuration, or has the lower id", wire.ErrIdentity, m.theirs.From)
	}
	if err := m.h.greeting(peer.ID).Meets(m.theirs); err != nil {
		return err
	}
	if c, ok := m.raw.(*tls.Conn); ok {
		return verifyName(c.ConnectionState(), peer)
	}
	return nil
}

// greeting is what this host says to another one.
func (h *Host) greeting(to HostID) wire.Greeting {
	return wire.Greeting{From: h.cfg.Self, To: to, Cluster: h.cfg.Cluster, Queues: h.shared(to)}
}

func (m *meeting) greet(s *handshake.Handshake, to HostID) error {
	m.mine = m.h.greeting(to)
	b, err := m.mine.Encode()
	if err != nil {
		return err
	}
	return s.Say(b)
}

func (m *meeting) hear(s *handshake.Handshake) error {
	b, err := s.Hear(wire.MaxGreeting)
	if err == nil {
		m.theirs, err = wire.DecodeGreeting(b)
	}
	return err
}
