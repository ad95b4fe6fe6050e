package access

import (
	"crypto/rand"
	"log/slog"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/sys/owner"
)

// linkLasts is short, since a link stays in logs and terminals.
const linkLasts = time.Hour

// LinkMessage is the message with which a server logs a [Door.Link].
const LinkMessage = "this link opens the console, once and within an hour"

// OwnersToken returns the token for a port for which none is set. If its file cannot be made, the port stays
// closed to all but the link of [Door.Link], and the log says why.
func OwnersToken(log *slog.Logger) owner.Token {
	token, err := owner.Make()
	if err != nil {
		log.Warn("your commands and workers cannot use the TCP port: set PAWL_TOKEN for them and for this process", "error", err)
	}
	return token
}

// DoorOf returns the door of a listener for a token, or for the listener's owner if the token is empty.
func DoorOf(listener net.Addr, token string, log *slog.Logger) *Door {
	if token != "" {
		d, _ := NewDoor(token, "", log) // only a file can fail
		return d
	}
	d := DoorOf(listener, string(OwnersToken(log)), log)
	d.AdmitOwner(listener)
	return d
}

// AdmitOwner lets the door of a listener accept the tickets of its owner's clients. The door's token is the owner's.
// It is called before the door is used.
func (d *Door) AdmitOwner(listener net.Addr) {
	d.nonce = rand.Text()
	tokens := []string{d.token, owner.Token(d.token).Ticket(listener, d.nonce)}
	d.Tokens = func() []string { return tokens }
}

// Nonce returns the value of [owner.HeaderNonce], or "" without [Door.AdmitOwner].
func (d *Door) Nonce() string { return d.nonce }

// Link returns the URL of a console with a code that logs one browser in as an operator, within an hour. An earlier
// code ends. The code is in the fragment, which a browser does not send with the request for the page.
func (d *Door) Link(console string) string {
	code := rand.Text()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.link = login{digestOf(code), time.Now().Add(linkLasts)}
	return console + "#login-" + code
}

// redeem returns the door's own token for the code of the link, once, and any other token unchanged. mu is held.
func (d *Door) redeem(token digest, now time.Time) digest {
	if token != d.link.token || now.After(d.link.until) {
		return token
	}
	d.link = login{}
	return digestOf(d.token)
}
