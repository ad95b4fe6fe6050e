package keeper

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"net"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// home says how to reach a keeper. It stands in the claim, so whoever may read the log may join.
type home struct {
	Addr   string `json:"addr"`
	Token  string `json:"token"`
	Cert   []byte `json:"cert"`   // SHA-256 of the certificate; nil: without TLS
	Format int    `json:"format"` // local.Format of the keeper

	Lease    time.Duration `json:"lease,omitempty"`    // of the keeper; 0: the default
	Outwaits time.Duration `json:"outwaits,omitempty"` // the lease of its predecessor, which may not be over
	Losses   []engine.Loss `json:"losses,omitempty"`   // each claim copies those of the one before
}

// lease returns the longest one that a process may hold during this tenure.
func (h home) lease() time.Duration { return max(h.Lease, h.Outwaits, tape.DefaultLease) }

// silence is how long the log must be silent before another process claims it. The lease is over by then.
func (h home) silence() time.Duration { return h.lease() * 10 / 7 }

// leaseOf implements tape.Config.LeaseOf.
func leaseOf(encoded []byte) time.Duration {
	h, _ := decodeHome(encoded) // the zero home has the default
	return h.lease()
}

func (h home) encode() []byte {
	b, _ := json.Marshal(h) // it has nothing that JSON cannot hold
	return b
}

func decodeHome(b []byte) (h home, err error) {
	if err := json.Unmarshal(b, &h); err != nil || h.Addr == "" {
		return h, errors.New("the log does not say how to reach the keeper")
	}
	return h, nil
}

func (h home) dial(ctx context.Context, n Network) (net.Conn, error) {
	plain, err := n.Dial(ctx, h.Addr)
	if err != nil || h.Cert == nil {
		return plain, err
	}
	c := tls.Client(plain, &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // the certificate is compared with the one that the log names
		VerifyConnection: func(s tls.ConnectionState) error {
			if sum := sha256.Sum256(s.PeerCertificates[0].Raw); string(sum[:]) != string(h.Cert) {
				return errors.New("another server answers at the address of the keeper")
			}
			return nil
		},
	})
	if err := c.HandshakeContext(ctx); err != nil {
		_ = plain.Close()
		return nil, err
	}
	return c, nil
}

// door is where a keeper is reached: by other processes with TLS, by its own without.
type door struct {
	outer, inner net.Listener
	home         home // for others
	near         home // for this process
}

// openDoor listens. Advertise is the host or address that others use; empty: that of the listener.
func openDoor(ctx context.Context, n Network, listen, advertise string) (_ *door, err error) {
	cert, sum, err := certificate()
	if err != nil {
		return nil, fmt.Errorf("make a certificate for the keeper: %w", err)
	}
	outer, err := n.Listen(ctx, listen)
	if err != nil {
		return nil, fmt.Errorf("listen for components: %w", err)
	}
	outer = tls.NewListener(socket.Intact(outer), &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}})
	inner, err := n.Listen(ctx, within)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for components: %w", err), outer.Close())
	}
	token := make([]byte, 16)
	rand.Read(token) // never fails
	d := &door{outer: outer, inner: inner}
	d.home = home{Addr: outer.Addr().String(), Token: hex.EncodeToString(token), Cert: sum, Format: local.Format}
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
	return d, nil
}

func (d *door) close() { _, _ = d.outer.Close(), d.inner.Close() }

// certificate makes one that lasts as long as this process may be the keeper.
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
