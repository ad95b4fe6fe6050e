// Package owner has the credential of the ports for which nobody has set one: a random token in the file .pawl/token
// of the user's home directory, which only that user can read. The first server makes it, and the user's clients find it.
//
// Any user can listen on a free port of loopback, so a client never sends a token that it has found. It uses a value that
// is derived from the token, and that is valid only at the address to which the client is connected:
//
//   - In package handshake both sides prove that they know [Token.At].
//   - Over HTTP the server names a random nonce of its process in [HeaderNonce], and the client sends [Token.Ticket] as
//     its bearer token. A stranger who gets a ticket holds the address, so no server with that nonce has it.
//
// The SDKs compute tickets too: docs/reference/http.md has the formula.
package owner

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/secret"
)

// Token is the token of a user.
type Token string

// Path returns the name of the file with the token.
func Path() (string, error) {
	home, err := os.UserHomeDir()
	return filepath.Join(home, ".pawl", "token"), err
}

// Find returns the user's token, or "" if no server has made one.
func Find() Token {
	path, err := Path()
	if err != nil {
		return ""
	}
	t, _ := read(path) // the server rejects a client without a token, with advice
	return t
}

// Make returns the user's token, and writes its file if there is none. Processes may call it at the same time. With an
// error it returns a token that no other process knows, so a server that continues stays closed.
func Make() (Token, error) {
	fresh := Token(rand.Text())
	t, err := readOrWrite(fresh)
	if err != nil {
		return fresh, fmt.Errorf("make the token of this user: %w", err)
	}
	return t, nil
}

func readOrWrite(fresh Token) (Token, error) {
	path, err := Path()
	if err != nil {
		return "", err
	}
	t, err := read(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err = write(path, fresh); err == nil {
			t, err = read(path)
		}
	}
	return t, err
}

func read(path string) (Token, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	t := secret.Token{Text: strings.TrimSpace(string(text)), File: path, Host: "localhost"}
	if t.Text == "" || t.Exposed() != nil || !isOwn(path) {
		return "", fmt.Errorf("other users may know or guess the token in %s: delete the file", path)
	}
	return Token(t.Text), nil
}

// write makes the file appear whole, unless another process is first.
func write(path string, t Token) error {
	if err := os.Mkdir(filepath.Dir(path), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	draft := path + "." + rand.Text()
	f, err := createPrivate(draft)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(draft) }()
	_, err = fmt.Fprintln(f, t)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Link(draft, path); err == nil || errors.Is(err, fs.ErrExist) {
		return nil
	}
	return os.Rename(draft, path) // the file system has no links
}

// For returns a secret for one purpose, which reveals neither the token nor the secret for another purpose.
func (t Token) For(purpose string) string {
	mac := hmac.New(sha256.New, []byte(t))
	mac.Write([]byte(purpose))
	return hex.EncodeToString(mac.Sum(nil))
}

// At returns the secret of the workers of the server at a TCP address. A stranger cannot pass their proofs on to another
// server of the user.
func (t Token) At(server net.Addr) string { return t.For("workers " + words(server)) }

// Ticket returns the bearer token for the server process that has a nonce and listens at a TCP address.
func (t Token) Ticket(server net.Addr, nonce string) string {
	return t.For("ticket " + words(server) + " " + nonce)
}

// words returns an address as in "::1 7070".
func words(a net.Addr) string {
	ip, port, _ := net.SplitHostPort(a.String())
	return ip + " " + port
}

// Reaches reports whether a connection goes to a TCP port of this machine, where the user's token may be valid.
func Reaches(c net.Conn) bool {
	a, isTCP := c.RemoteAddr().(*net.TCPAddr)
	return isTCP && a.IP.IsLoopback()
}
