package wire

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/replica/core"
)

const (
	// MaxName bounds the name of a cluster or a queue, in bytes.
	MaxName = 255
	// MaxQueues bounds the queues in a Greeting.
	MaxQueues = 1 << 14
	// MaxGreeting bounds a Greeting, in bytes: room for MaxQueues names as they are used.
	MaxGreeting = 1 << 20
)

// Errors of a Greeting.
var (
	// ErrGreeting is wrapped when a Greeting cannot be read.
	ErrGreeting = errors.New("bad greeting")
	// ErrIdentity is wrapped when the peer is, or means, another host or cluster.
	ErrIdentity = errors.New("another identity")
	// ErrRefused is wrapped with the reason of a peer that refuses the connection.
	ErrRefused = errors.New("the host refuses")
)

// Greeting says who a host is. Both sides of a connection say theirs in its handshake.
//
//	0      1    2
//	│ from │ to │ cluster │ count │ queue ...
//
// Cluster and queues are texts of up to 255 bytes, each behind a byte with its
// length; count has two bytes. A first byte of 0 is a refusal: its reason follows.
type Greeting struct {
	From, To core.HostID
	Cluster  string   // must be the same at both hosts; may be empty
	Queues   []string // that From has in common with To; frames name them by position
}

// Refusal returns the text that a host that refuses the connection says instead of its
// Greeting.
func Refusal(reason error) []byte { return append([]byte{0}, reason.Error()...) }

// Encode returns the bytes of the Greeting.
func (g Greeting) Encode() ([]byte, error) {
	if len(g.Queues) > MaxQueues {
		return nil, fmt.Errorf("write greeting: %d queues, the limit is %d", len(g.Queues), MaxQueues)
	}
	b := []byte{byte(g.From), byte(g.To)}
	for k, name := range append([]string{g.Cluster}, g.Queues...) {
		if len(name) > MaxName || k > 0 && name == "" {
			return nil, fmt.Errorf("write greeting: name of %d bytes, want 1 to %d", len(name), MaxName)
		}
		b = append(append(b, byte(len(name))), name...)
		if k == 0 {
			b = binary.LittleEndian.AppendUint16(b, uint16(len(g.Queues)))
		}
	}
	return b, nil
}

// DecodeGreeting decodes the text that a host sent in the handshake. Its errors match
// ErrGreeting or ErrRefused.
func DecodeGreeting(b []byte) (Greeting, error) {
	var g Greeting
	if len(b) > 0 && b[0] == 0 {
		return g, fmt.Errorf("%w: %.200q", ErrRefused, b[1:])
	}
	if len(b) < 2 {
		return g, fmt.Errorf("read greeting: %w: it is cut", ErrGreeting)
	}
	g.From, g.To = core.HostID(b[0]), core.HostID(b[1])
	if g.From > core.MaxHosts || g.To == 0 || g.To > core.MaxHosts || g.From == g.To {
		return g, fmt.Errorf("read greeting: %w: from host %d to host %d", ErrGreeting, g.From, g.To)
	}
	var ok bool
	if g.Cluster, b, ok = cutName(b[2:]); !ok || len(b) < 2 {
		return g, fmt.Errorf("read greeting: %w: it is cut", ErrGreeting)
	}
	n := int(binary.LittleEndian.Uint16(b))
	b = b[2:]
	if n > MaxQueues || 2*n > len(b) {
		return g, fmt.Errorf("read greeting: %w: %d queues in %d bytes", ErrGreeting, n, len(b))
	}
	seen := make(map[string]bool, n)
	for range n {
		var name string
		if name, b, ok = cutName(b); !ok || name == "" || seen[name] {
			return g, fmt.Errorf("read greeting: %w: a queue has no name, or the same as another", ErrGreeting)
		}
		seen[name] = true
		g.Queues = append(g.Queues, name)
	}
	if len(b) != 0 {
		return g, fmt.Errorf("read greeting: %w: %d bytes too many", ErrGreeting, len(b))
	}
	return g, nil
}

func cutName(b []byte) (string, []byte, bool) {
	if len(b) == 0 || len(b) < 1+int(b[0]) {
		return "", nil, false
	}
	n := 1 + int(b[0])
	return string(b[1:n]), b[n:], true
}

// Meets checks that the two sides of a connection mean each other. Its errors
// match ErrIdentity.
func (g Greeting) Meets(peer Greeting) error {
	switch {
	case peer.Cluster != g.Cluster:
		return fmt.Errorf("meet host %d: %w: its cluster is %q, this is %q", peer.From, ErrIdentity, peer.Cluster, g.Cluster)
	case peer.To != g.From:
		return fmt.Errorf("meet host %d: %w: it means host %d, this is %d: see connectUri", peer.From, ErrIdentity, peer.To, g.From)
	case peer.From != g.To:
		return fmt.Errorf("meet host %d: %w: it is host %d: see connectUri", g.To, ErrIdentity, peer.From)
	}
	return nil
}
