package leader

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"net"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// door is where a candidate is reached: by other processes with TLS, by its own without. It serves bulletins from the
// start and workers during one tenure, after which it is closed.
type door struct {
	outer, inner net.Listener
	relayed      net.Listener    // like outer, in the relay; nil without one
	workers      *inlet.Listener // the connections of outer and relayed that do not ask for bulletins
	home         home            // for others
	near         home            // for this process

	publisher publisher
	stop      context.CancelFunc
	owned     sync.WaitGroup
}

// openDoor listens. Advertise is the host or address that others use; empty: that of the listener.
func openDoor(ctx context.Context, n Network, listen, advertise string, s *scout) (_ *door, err error) {
	cert, sum, err := certificate()
	if err != nil {
		return nil, fmt.Errorf("make a certificate for the leader: %w", err)
	}
	outer, err := n.Listen(ctx, listen)
	if err != nil {
		return nil, fmt.Errorf("listen for workers: %w", err)
	}
	secured := &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, NextProtos: []string{bulletinsALPN}}
	outer = tls.NewListener(socket.Intact(socket.QuickListener(outer)), secured)
	inner, err := n.Listen(ctx, within)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for workers: %w", err), outer.Close())
	}
	token := make([]byte, 16)
	rand.Read(token) // never fails
	d := &door{outer: outer, inner: inner, workers: inlet.New(outer.Addr()), publisher: publisher{scout: s}}
	d.home = home{Addr: outer.Addr().String(), Token: hex.EncodeToString(token), Cert: sum, Format: local.Format, Bulletins: bulletinsProtocol.Version}
	d.near = home{Addr: inner.Addr().String(), Token: d.home.Token}
	if advertise != "" {
		host, port, err := net.SplitHostPort(advertise)
		if err != nil {
			host = advertise
		}
		if port == "" || port == "0" {
			_, port, _ = net.SplitHostPort(d.home.Addr)
		}
		d.home.Addr = net.JoinHostPort(host, port)
	}
	ctx, d.stop = context.WithCancel(context.Background()) // a leader that closes serves during its last checkpoint
	d.owned.Go(func() { d.accept(ctx, d.outer) })
	if node := s.e.ways.node; node != nil {
		l, err := node.Listen(s.e.cfg.Bus.Bell())
		if err != nil {
			d.close()
			return nil, err
		}
		d.relayed, d.home.Relay = tls.NewListener(socket.Intact(l), secured), l.Address()
		d.owned.Go(func() { d.accept(ctx, d.relayed) })
	}
	return d, nil
}

func (d *door) accept(ctx context.Context, l net.Listener) {
	for {
		c, err := l.Accept()
		if err == nil {
			d.owned.Go(func() { d.receive(ctx, c.(*tls.Conn)) })
			continue
		}
		if ctx.Err() != nil {
			return
		}
		d.publisher.scout.e.opts.Logger.Warn("engine server: accept", "address", l.Addr().String(), "error", err)
		_ = backoff.Sleep(ctx, 10*time.Millisecond) // out of descriptors: there is no event to wait for
	}
}

// receive serves bulletins, or passes a worker on. That waits until the engine is open.
func (d *door) receive(ctx context.Context, c *tls.Conn) {
	err := errors.Join(awaitPeer(c), c.HandshakeContext(ctx))
	if err == nil && c.ConnectionState().NegotiatedProtocol != bulletinsALPN {
		d.workers.Offer(c)
		return
	}
	defer c.NetConn().Close()
	if err == nil {
		defer context.AfterFunc(ctx, func() { _ = c.NetConn().Close() })()
		_ = d.publisher.serve(ctx, c, d.home.Token) // the subscriber connects again
	}
}

func (d *door) close() {
	d.stop()
	_, _, _ = d.outer.Close(), d.inner.Close(), d.workers.Close()
	if d.relayed != nil {
		_ = d.relayed.Close()
	}
	d.owned.Wait()
}

// listen opens the door of a candidate, unless it is open.
func (e *Engine) listen() (err error) {
	if e.door != nil || e.cfg.Role == No {
		return nil
	}
	if e.door, err = openDoor(e.life, e.cfg.Network, e.cfg.Listen, e.cfg.Advertise, e.scout); err == nil {
		e.scout.update(func() { e.scout.door = &e.door.home })
	}
	return err
}

func (e *Engine) closeDoor() {
	if e.door != nil {
		e.scout.update(func() { e.scout.door = nil })
		e.door.close()
		e.door = nil
	}
}

// certificate makes one that lasts as long as this process may be the leader.
func certificate() (tls.Certificate, []byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, nil, err
	}
	template := x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(100, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, &template, &template, key.Public(), key)
	sum := sha256.Sum256(der)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, sum[:], err
}
