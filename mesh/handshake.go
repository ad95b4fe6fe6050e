package mesh

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/mesh/internal/wire"
)

// refusedError reports that the other node refused a connection, and its verdict.
type refusedError struct {
	verdict wire.Verdict
	known   uint64
}

func (e *refusedError) Error() string {
	if e.verdict == wire.Stale {
		return fmt.Sprintf("refused: %v, %d: is the name used twice, or was the clock set back? (set Config.IncarnationFile)", e.verdict, e.known)
	}
	return "refused: " + e.verdict.String()
}

// errGivenUp is the error of a dial that is no longer needed.
var errGivenUp = errors.New("given up: the other node's own connection is kept")

// protocol is what nodes speak after the handshake.
var protocol = handshake.Protocol{Name: "mesh", Version: 1, Oldest: 1}

// handshakeD is the dialler's side of the handshake. It calls commit before it sends id:
// commit fills in id, or returns false to give the dial up.
func (n *Node) handshakeD(conn net.Conn, id wire.Identity, commit func(*wire.Identity) bool) (wire.Identity, error) {
	h, err := handshake.Greet(conn, protocol, n.cfg.Secret, true)
	if err != nil {
		return wire.Identity{}, err
	}
	if !commit(&id) {
		return wire.Identity{}, errGivenUp
	}
	if err := h.Say(wire.AppendIdentity(nil, id)); err != nil {
		return wire.Identity{}, err
	}
	b, err := h.Hear(wire.MaxIdentity)
	if err != nil {
		return wire.Identity{}, err
	}
	answer, err := wire.ParseReception(b)
	if err != nil {
		return wire.Identity{}, err
	}
	if answer.Verdict != wire.Welcome {
		return wire.Identity{}, &refusedError{answer.Verdict, answer.Known}
	}
	if id.Target != "" && answer.Identity.Node != id.Target {
		return wire.Identity{}, &refusedError{verdict: wire.WrongNode}
	}
	return answer.Identity, checkCertificate(conn, answer.Identity.Node)
}

// handshakeX is the accepting side of the handshake: it returns the dialler's identity
// and a function that answers it.
func (n *Node) handshakeX(conn net.Conn) (who wire.Identity, answer func(wire.Reception) error, err error) {
	h, err := handshake.Greet(conn, protocol, n.cfg.Secret, false)
	if err != nil {
		return who, nil, err
	}
	b, err := h.Hear(wire.MaxIdentity)
	if err != nil {
		return who, nil, err
	}
	who, err = wire.ParseIdentity(b)
	return who, func(a wire.Reception) error { return h.Say(wire.AppendReception(nil, a)) }, err
}

// secure returns conn with TLS if that is configured. Both sides must present a
// certificate.
func (n *Node) secure(ctx context.Context, conn net.Conn, dialed bool, peer string) (net.Conn, error) {
	if n.cfg.TLS == nil {
		return conn, nil
	}
	cfg := n.cfg.TLS.Clone()
	cfg.MinVersion = tls.VersionTLS13
	cfg.ClientAuth = tls.RequireAndVerifyClientCert
	if cfg.ClientCAs == nil {
		cfg.ClientCAs = cfg.RootCAs
	}
	secured := tls.Server(conn, cfg)
	if dialed {
		cfg.ServerName = peer
		secured = tls.Client(conn, cfg)
	}
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("TLS: %w", err)
	}
	return secured, nil
}

// checkCertificate checks that the other side's certificate is valid for the given
// node name.
func checkCertificate(conn net.Conn, node string) error {
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return nil
	}
	if err := secured.ConnectionState().PeerCertificates[0].VerifyHostname(node); err != nil {
		return fmt.Errorf("certificate of %q: %w", node, err)
	}
	return nil
}
