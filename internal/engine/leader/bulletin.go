package leader

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// Bulletins have a connection of their own, which TLS tells from that of a worker by the name bulletinsALPN. The
// subscriber's text in the handshake is an application. Then each line is a bulletin in JSON, which the subscriber
// confirms with one byte: a newline, plus the number of shards that its process keeps, plus the bits below. Both sides ignore fields that they do not know.
var bulletinsProtocol = handshake.Protocol{Name: "bulletin", Version: 2, Oldest: 2}

const (
	bulletinsALPN = "pawl-bulletins"
	bulletinEvery = 200 * time.Millisecond // and at once if the leader changes
	bulletinWait  = 3 * time.Second        // after which either side gives the other up
	bulletinLimit = 1 << 20                // bytes of a message
)

// The bits of a confirmation.
const (
	departsBit = 32 // the subscriber's process drains
	idleBit    = 64 // it hosts nothing and depends on the relay (Engine.isDistant)
)

func confirmation(a duty.Applicant, relayed bool) byte {
	b := byte(a.Shards)
	if a.Departs {
		b |= departsBit
	}
	if a.Idle && (relayed || a.Relayed) {
		b |= idleBit
	}
	return '\n' + b
}

// confirmed returns an applicant as of its confirmation.
func confirmed(a duty.Applicant, confirmation byte) duty.Applicant {
	b := confirmation - '\n'
	a.Shards, a.Departs, a.Idle = int(b&^(departsBit|idleBit)), b&departsBit != 0, b&idleBit != 0
	a.Relayed = a.Relayed || a.Idle
	return a
}

// application introduces a subscriber.
type application struct {
	duty.Applicant
	Door *home `json:"door,omitempty"` // nil: it cannot be an heir

	enrolled time.Time // by the publisher
}

// bulletin is what a process knows of the log.
type bulletin struct {
	Newest duty.Frame `json:"newest"`
	Seen   tape.Seen  `json:"seen"`
	Reads  bool       `json:"reads,omitempty"` // see duty.State.Reader
	Rank   *int       `json:"rank,omitempty"`  // of the subscriber; nil: the sender is not the leader

	// A connection carries these only when they change.
	Home  *home  `json:"home,omitempty"` // of the leader
	Heirs []home `json:"heirs,omitzero"` // the leader's, without the subscriber
}

// decodeBulletin decodes a line, and completes it from the bulletin before.
func decodeBulletin(line []byte, last bulletin) (b bulletin, err error) {
	if err := json.Unmarshal(line, &b); err != nil {
		return b, err
	}
	if b.Heirs == nil {
		b.Heirs = last.Heirs
	}
	if b.Home == nil {
		b.Home = last.Home
	}
	if b.Home == nil {
		return b, errors.New("a bulletin names no leader")
	}
	return b, nil
}

// subscribe passes the bulletins of a process to hear, until the connection fails or ctx ends.
func subscribe(ctx context.Context, dial func(context.Context) (net.Conn, error), token string, apply func() application, hear func(bulletin)) error {
	dialing, stop := context.WithTimeout(ctx, bulletinWait)
	defer stop()
	c, err := dial(dialing)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	if err := sayApplication(c, token, apply); err != nil {
		return err
	}
	lines := bufio.NewScanner(c)
	lines.Buffer(nil, bulletinLimit)
	for b := (bulletin{}); awaitPeer(c) == nil && lines.Scan(); {
		if b, err = decodeBulletin(lines.Bytes(), b); err != nil {
			return err
		}
		hear(b)
		if _, err := c.Write([]byte{confirmation(apply().Applicant, bus.Carries(c))}); err != nil {
			return err
		}
	}
	return lines.Err()
}

func awaitPeer(c net.Conn) error { return c.SetDeadline(time.Now().Add(bulletinWait)) }

func greet(c net.Conn, token string, dialed bool) (*handshake.Handshake, error) {
	if err := awaitPeer(c); err != nil {
		return nil, err
	}
	return handshake.Greet(c, bulletinsProtocol, []byte(token), dialed)
}

func sayApplication(c net.Conn, token string, apply func() application) error {
	shake, err := greet(c, token, true)
	if err != nil {
		return err
	}
	text, _ := json.Marshal(apply()) // it has nothing that JSON cannot hold
	if err := shake.Say(text); err != nil {
		return err
	}
	_, err = shake.Hear(0)
	return err
}

// hearApplication returns the application of a subscriber that knows the token.
func hearApplication(c net.Conn, token string) (*application, error) {
	shake, err := greet(c, token, false)
	if err != nil {
		return nil, err
	}
	text, err := shake.Hear(bulletinLimit)
	if err != nil {
		return nil, err
	}
	a := new(application)
	if err := json.Unmarshal(text, a); err != nil {
		return nil, err
	}
	a.Relayed = bus.Carries(c)
	return a, shake.Say(nil)
}
