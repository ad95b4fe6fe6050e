package mesh

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"log/slog"
	"math"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/mesh/internal/wire"
)

// MaxMessage is the maximum size of an encoded message or reply in bytes, header
// included.
const MaxMessage = 4 << 20

// Config configures a node. Only ID is required; a node without Listen can dial and
// cannot be dialled.
type Config struct {
	// ID is the node's name, unique in the mesh, 1 to 255 bytes. With TLS it is the
	// name in the node's certificate.
	ID string
	// Listen is the TCP address to listen on, such as "10.0.0.5:7400"; port 0 picks
	// one. Empty: the node does not listen. An address that is not loopback needs
	// TLS or Secret.
	Listen string
	// Advertise is the address at which others reach this node. Empty: the one it
	// listens on.
	Advertise string
	// Messages are the types that travel between nodes.
	Messages []MessageType
	// Members finds the other nodes. Nil means Static(): only nodes that join, or are given to Join.
	Members Membership

	// Secret is shared by all nodes of the mesh; nodes that do not prove it are
	// refused. It authenticates and does not encrypt; TLS does both. Without either, the
	// nodes of one user on this machine share a secret through the file ~/.pawl/token.
	Secret []byte
	// TLS holds the node's certificate and the root certificates for the other nodes.
	// Both sides of each connection show a certificate for their node's name. Version
	// 1.3 is used.
	TLS *tls.Config

	// Lanes is the number of streams that this node's messages to a peer are spread
	// over: 1 to 64, 4 if 0. Nodes may differ. Over one lane small messages arrive in the
	// order sent, whichever actors they are for; each actor handles its own.
	Lanes int
	// CallTimeout ends a call to another node unless the call or the reference has
	// its own: 30 s if 0, none if negative.
	CallTimeout time.Duration
	// Codec encodes messages and replies that have no encoding of their own: CBOR if nil.
	Codec Codec
	// Limits bounds the queues.
	Limits Limits
	// Timing sets when failures are detected and peers are dialled again.
	Timing Timing
	// IncarnationFile keeps the node's incarnation, so that it grows from start to
	// start even if the clock goes back. Empty: the clock alone decides.
	IncarnationFile string
	// SocketBuffer is the size in bytes of the kernel's buffer of each connection in
	// each direction: 128 KiB if 0, the kernel's default if negative. A small message
	// waits behind the bytes in the buffer; over a long distance a lane carries at most
	// this much per round trip.
	SocketBuffer int
	// Observer makes the node connect without being a member: peers do not list it,
	// and it need not listen.
	Observer bool

	// Logger is slog.Default() if nil.
	Logger *slog.Logger
	// Network is TCP if nil. Tests may replace it; see package meshtest.
	Network Network
	// Now returns the wall-clock time, from which the incarnation is made: time.Now if nil.
	Now func() time.Time
}

// Limits bounds the queues; a zero field has the default given beside it.
type Limits struct {
	ActorMessages int // messages that wait for one actor: 100,000
	ActorBytes    int // bytes from other nodes that wait for one actor: 16 MiB
	LaneMessages  int // messages that wait to be written to one lane: 128
	LaneBytes     int // bytes that wait to be written to one lane: 16 MiB
	// StreamBytes closes the connection to a peer that does not read while more bytes
	// than this wait to be written to one of its streams. It includes replies and
	// notices, which no other limit bounds: 256 MiB.
	StreamBytes int
}

// Timing sets when a peer is given up; a zero field has the default given beside it.
type Timing struct {
	Heartbeat time.Duration // between two heartbeats: 500 ms
	Silence   time.Duration // without a heartbeat, until a link is closed: 3 s
	Dial      time.Duration // for a connection and its handshake: 3 s
	RedialMin time.Duration // between two dials, doubled each time: 50 ms
	RedialMax time.Duration // and at most: 5 s
	// FailAfter is the time after which a member without a connection has failed:
	// 30 s. Negative: never; only Members reports failures.
	FailAfter time.Duration
}

// validate fills in defaults and returns an error for the first invalid field.
func (c *Config) validate() error {
	if c.ID == "" || len(c.ID) > wire.MaxName {
		return fmt.Errorf("config: ID has 1 to %d bytes, not %d", wire.MaxName, len(c.ID))
	}
	c.Lanes = cmp.Or(c.Lanes, 4)
	if c.Lanes < 1 || c.Lanes > wire.MaxLanes {
		return fmt.Errorf("config: Lanes is 1 to %d, not %d", wire.MaxLanes, c.Lanes)
	}
	if len(c.Advertise) > wire.MaxName {
		return fmt.Errorf("config: Advertise has at most %d bytes, not %d", wire.MaxName, len(c.Advertise))
	}
	if c.TLS != nil && len(c.TLS.Certificates) == 0 && c.TLS.GetCertificate == nil {
		return fmt.Errorf("config: TLS has no certificate: each node shows one, when it dials too")
	}
	if err := c.chooseSecret(); err != nil {
		return err
	}
	if c.CallTimeout == 0 {
		c.CallTimeout = 30 * time.Second
	}
	c.CallTimeout = max(c.CallTimeout, 0)
	if c.Codec == nil {
		c.Codec = CBOR()
	}
	if c.Members == nil {
		c.Members = Static()
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	c.SocketBuffer = cmp.Or(c.SocketBuffer, 128<<10)
	if c.Network == nil {
		c.Network = tcp{max(c.SocketBuffer, 0)}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if err := c.Limits.validate(); err != nil {
		return err
	}
	return c.Timing.validate()
}

func (l *Limits) validate() error {
	for _, f := range []struct {
		name      string
		value     *int
		preset    int
		low, high int
	}{
		{"ActorMessages", &l.ActorMessages, 100_000, 1, math.MaxInt32},
		{"ActorBytes", &l.ActorBytes, 16 << 20, 1, math.MaxInt},
		{"LaneMessages", &l.LaneMessages, 128, 1, 1 << 20},
		{"LaneBytes", &l.LaneBytes, 16 << 20, 1, math.MaxInt},
		{"StreamBytes", &l.StreamBytes, 256 << 20, 8 << 20, math.MaxInt},
	} {
		*f.value = cmp.Or(*f.value, f.preset)
		if *f.value < f.low || *f.value > f.high {
			return fmt.Errorf("config: Limits.%s is %d to %d, not %d", f.name, f.low, f.high, *f.value)
		}
	}
	return nil
}

func (t *Timing) validate() error {
	for _, f := range []struct {
		name   string
		value  *time.Duration
		preset time.Duration
	}{
		{"Heartbeat", &t.Heartbeat, 500 * time.Millisecond},
		{"Silence", &t.Silence, 3 * time.Second},
		{"Dial", &t.Dial, 3 * time.Second},
		{"RedialMin", &t.RedialMin, 50 * time.Millisecond},
		{"RedialMax", &t.RedialMax, 5 * time.Second},
	} {
		*f.value = cmp.Or(*f.value, f.preset)
		if *f.value < 0 {
			return fmt.Errorf("config: Timing.%s is negative", f.name)
		}
	}
	if t.Silence < 2*t.Heartbeat {
		return fmt.Errorf("config: Timing.Silence %v is less than two heartbeats of %v", t.Silence, t.Heartbeat)
	}
	if t.RedialMax < t.RedialMin {
		return fmt.Errorf("config: Timing.RedialMax %v is less than RedialMin %v", t.RedialMax, t.RedialMin)
	}
	t.FailAfter = cmp.Or(t.FailAfter, 30*time.Second)
	return nil
}

// chooseSecret gives a node on TCP that has no credential the secret of this user, which serves only on this machine.
func (c *Config) chooseSecret() error {
	if c.Network != nil || c.TLS != nil || len(c.Secret) > 0 {
		return nil
	}
	if !loopback(c.Listen) {
		return fmt.Errorf("config: Listen %q can be reached from other machines: set TLS or Secret", c.Listen)
	}
	token, err := owner.Make()
	if err != nil {
		return fmt.Errorf("config: set TLS or Secret: %w", err)
	}
	c.Secret = []byte(token.For("mesh"))
	return nil
}

// loopback reports whether only this machine can dial addr.
func loopback(addr string) bool {
	if addr == "" {
		return true
	}
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}
