package serve

import (
	"net"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/sys/owner"
)

// openDoor selects the token, and reads the people. Only a port with mutual TLS may lack a door.
func (s *serveCLI) openDoor(mutualTLS bool) (err error) {
	token := s.token.Text
	switch {
	case token != "":
	case s.alsoTokens != "":
		return cli.Usagef("--also-tokens needs --token-file or PAWL_TOKEN")
	case mutualTLS && s.people != "":
		return cli.Usagef("--people with --client-ca needs --token-file too: else each holder of a certificate could join as a worker, which may do everything")
	case mutualTLS, s.listen == "":
		return nil
	case len(s.peers) > 0: // the other hosts must find it
		if s.owners, err = owner.Make(); err != nil {
			return cli.Usagef("--hosts needs --token-file: %v", err)
		}
		token = string(s.owners)
	default:
		s.owners = access.OwnersToken(s.log)
		token = string(s.owners)
	}
	if s.door, err = access.NewDoor(token, s.people, s.log); err != nil {
		return cli.Usagef("--people: %v", err)
	}
	s.tokens = s.token.Renewing(s.alsoTokens)
	s.door.Tokens = s.tokens
	return nil
}

// admitOwner lets the commands and workers of this user in, if the port has no token of its own.
func (s *serveCLI) admitOwner(tcp net.Listener) {
	if s.owners == "" {
		return
	}
	s.door.AdmitOwner(tcp.Addr())
	tokens := []string{s.owners.At(tcp.Addr()), string(s.owners)}
	if len(s.peers) > 0 { // a host proves the first to the others
		tokens = append([]string{s.owners.For("hosts")}, tokens...)
	}
	s.token.Text, s.tokens = tokens[0], func() []string { return tokens }
}

// logLink logs a link that logs in. A server that was given a token has none, since others may collect its log.
func (s *serveCLI) logLink(tcp net.Listener) {
	if s.owners != "" {
		s.log.Info(access.LinkMessage, "link", s.door.Link(s.consoleURL(tcp)))
	}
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
