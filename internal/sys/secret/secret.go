// Package secret checks that only their owner can read data directories, keys and tokens.
package secret

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// least is the length in bytes below which a token can be guessed.
const least = 16

// Token is the secret by which clients authenticate.
type Token struct {
	Text string // empty: there is none
	File string // in which it stands; empty: none
	Host string // to which it is sent, or which listens for it; empty: all
	TLS  bool
}

// Read takes the token from a text file, without the space around it.
func (t *Token) Read(file string) error {
	text, err := human.ReadLines(file)
	if err != nil {
		return err
	}
	t.Text, t.File = strings.TrimSpace(text), file
	if t.Text == "" {
		return fmt.Errorf("%s: it is empty", file)
	}
	return nil
}

// Exposed returns an error for each way in which others could get or guess the token. Each
// includes advice.
func (t *Token) Exposed() (found []error) {
	if t.Text == "" {
		return nil
	}
	if len(t.Text) < least {
		found = append(found, fmt.Errorf("the token has %d characters, so it can be guessed: use %d or more, for example from openssl rand -hex 32", len(t.Text), least))
	}
	if err := Exposed(t.File); err != nil {
		found = append(found, err)
	}
	if !t.TLS && !Local(t.Host) {
		found = append(found, errors.New("requests cross the network in the clear, those over HTTP with the token: use TLS (pawl serve --tls-cert FILE --tls-key FILE, and ?ca=FILE at its clients)"))
	}
	return found
}

// Local reports whether traffic to a host stays on this machine.
func Local(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// Exposed returns an error with advice if other users of this machine can open a file or a
// directory. One below a directory that is closed to them is closed, and one that does not
// exist, too.
func Exposed(path string) error {
	if runtime.GOOS == "windows" { // modes say nothing there
		return nil
	}
	fi, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if fi.Mode().Perm()&0o077 == 0 {
		return nil
	}
	closed, err := below(path)
	if err != nil || closed {
		return err
	}
	chmod := "chmod go="
	if fi.IsDir() {
		chmod = "chmod -R go="
	}
	return fmt.Errorf("other users can open %s (%v): %s %s", path, fi.Mode(), chmod, path)
}

// below reports whether a directory above path is closed to others.
func below(path string) (closed bool, err error) {
	path, err = filepath.Abs(path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	for err == nil && !closed && path != filepath.Dir(path) {
		var fi os.FileInfo
		path = filepath.Dir(path)
		if fi, err = os.Stat(path); err == nil {
			closed = fi.Mode().Perm()&0o011 == 0
		}
	}
	return closed, err
}
