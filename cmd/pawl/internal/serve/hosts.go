package serve

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/engine/hosts"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
)

// findSelf finds this host among --hosts, and the address to listen on unless one is given.
func (s *serveCLI) findSelf(listenGiven bool) (err error) {
	name, _ := os.Hostname() // without one, --host is needed
	if s.self, err = hosts.Find(s.peers, cmp.Or(s.host, name)); err != nil {
		return cli.Usagef("--hosts and --host: %v", err)
	}
	host, port, _ := net.SplitHostPort(s.peers[s.self])
	switch {
	case s.listen == "":
		return cli.Usagef("--listen is empty, but the other hosts must reach this one")
	case listenGiven:
	case secret.Local(host):
		s.listen = s.peers[s.self]
	default: // on the host itself its name may stand for the loopback
		s.listen = ":" + port
	}
	return nil
}

// runHost is one of several hosts until ctx ends.
func (s *serveCLI) runHost(ctx context.Context, tcp net.Listener) (err error) {
	cfg := hosts.Config{Hosts: s.peers, Self: s.self, Token: s.token.Text, Engine: s.localURL("disk"), Options: s.options(), Server: s.serverConfig()}
	if s.own.Cert != "" {
		authority := cmp.Or(tlsfiles.Authority(cmp.Or(s.peerCA, s.clients)), tlsfiles.System)
		if cfg.TLS, err = tlsfiles.Client("", authority, s.own); err != nil {
			return cli.Usagef("--host-ca: %v", err)
		}
	}
	if err := os.MkdirAll(s.data, 0o700); err != nil {
		return err
	}
	control, err := socket.Listen(ctx, filepath.Join(s.data, v1.SocketName))
	if err != nil {
		return err
	}
	host, api, requests := hosts.New(cfg), &v1.Relay{}, inlet.New(tcp.Addr())
	defer v1.Serve(control, api, web.Config{Logger: s.log}).Close()
	defer s.serveHTTP(requests, api).Close()

	life, end := context.WithCancel(context.WithoutCancel(ctx)) // the host ends after its /v1 has left
	ctx, failed := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		ended <- host.Run(life)
		failed()
	}()
	defer func() {
		end()
		err = errors.Join(err, <-ended)
	}()
	go Splitter{
		http: requests.Offer, Host: host.ReceiveHost,
		Worker: func(c net.Conn) { host.ReceiveWorker(life, c) },
		state:  func(c net.Conn) { host.SendState(life, c) },
	}.Accept(tcp)
	return s.relay(ctx, host.Connect, api, tcp)
}
