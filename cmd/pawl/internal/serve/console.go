package serve

import (
	"net"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
)

// openDoor reads the people, once the token is known.
func (s *serveCLI) openDoor() (err error) {
	switch {
	case s.token.Text == "" && s.alsoTokens != "":
		return cli.Usagef("--also-tokens needs --token-file or PAWL_TOKEN")
	case s.token.Text == "" && s.people == "":
		return nil
	case s.token.Text == "":
		return cli.Usagef("--people needs --token-file too: without a token anybody could join as a worker, which may do everything")
	}
	if s.door, err = access.NewDoor(s.token.Text, s.people, s.log); err != nil {
		return cli.Usagef("--people: %v", err)
	}
	s.tokens = s.token.Renewing(s.alsoTokens)
	s.door.Tokens = s.tokens
	return nil
}

// consoleURL returns the address of the console for a browser on this machine.
func (s *serveCLI) consoleURL(tcp net.Listener) string {
	if tcp == nil {
		return "none"
	}
	scheme := "http://"
	if s.token.TLS {
		scheme = "https://"
	}
	host, port, _ := net.SplitHostPort(tcp.Addr().String())
	if net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	return scheme + net.JoinHostPort(host, port) + "/ui/"
}
