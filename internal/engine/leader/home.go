package leader

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// home says how to reach a leader. It stands in the claim and on the shelf, so whoever may read either may join. With encryption that takes the key.
type home struct {
	Addr   string `json:"addr"`
	Token  string `json:"token"`
	Cert   []byte `json:"cert"`   // SHA-256 of the certificate; nil: without TLS
	Format int    `json:"format"` // of the data (format.go); local.Format in the home of an heir

	Relay []byte `json:"relay,omitempty"` // the address of its door in the relay; nil: it has none

	Lease    time.Duration `json:"lease,omitempty"`    // of the leader; 0: the default
	Outwaits time.Duration `json:"outwaits,omitempty"` // the lease of its predecessor, which may not be over
	Losses   []engine.Loss `json:"losses,omitempty"`   // each claim copies those of the one before

	Bulletins uint16       `json:"bulletinVersion,omitempty"` // of bulletinsProtocol in the process
	Before    []duty.Frame `json:"before,omitempty"`          // the last frames of up to tenuresKept tenures before this one
}

// tenuresKept is the number of take-overs that a process may miss without having to check the log for a loss.
const tenuresKept = 8

func (h home) leaderAt(newest duty.Frame) duty.Leader {
	return duty.Leader{Newest: newest, Before: h.Before, Lease: h.lease(), Bulletins: h.isCompatible()}
}

// isCompatible reports whether this process can subscribe to the process of a home. A leader ranks only its subscribers, so
// it hands nothing over to a process that cannot work with it.
func (h home) isCompatible() bool { return h.Bulletins >= bulletinsProtocol.Oldest }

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
		return h, errors.New("the log does not say how to reach the leader")
	}
	return h, nil
}

// secure begins TLS on a connection to the door, if that has a certificate. It closes the connection after an error.
func (h home) secure(ctx context.Context, plain net.Conn, bulletins bool) (net.Conn, error) {
	if h.Cert == nil {
		return plain, nil
	}
	config := &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // the certificate is compared with the one that the log names
		VerifyConnection: func(s tls.ConnectionState) error {
			if sum := sha256.Sum256(s.PeerCertificates[0].Raw); string(sum[:]) != string(h.Cert) {
				return errors.New("another server answers at the address of the leader")
			}
			return nil
		},
	}
	if bulletins { // a take-over needs many such handshakes at once, and this curve is the cheapest
		config.NextProtos, config.CurvePreferences = []string{bulletinsALPN}, []tls.CurveID{tls.CurveP256}
	}
	c := tls.Client(plain, config)
	if err := c.HandshakeContext(ctx); err != nil {
		_ = plain.Close()
		return nil, err
	}
	return c, nil
}
