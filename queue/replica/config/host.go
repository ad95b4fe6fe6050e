package config

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"os"

	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/queue/replica"
)

// HostConfig is the configuration of a host of the file, without its queues: its peers, the
// timeouts, and the authentication. It reads the files of the secret and of TLS.
func (f *File) HostConfig(self Host) (replica.Config, error) {
	cfg := replica.Config{
		Self:              self.ID,
		HeartbeatInterval: f.Context.HeartbeatInterval, HeartbeatTimeout: f.Context.HeartbeatTimeout,
		LeaseTimeout: f.Context.LeaseTimeout,
	}
	for _, h := range f.Hosts {
		cfg.Peers = append(cfg.Peers, replica.Peer{ID: h.ID, Name: h.Name, Addr: h.Address})
	}
	var err error
	if cfg.Secret, err = readSecret(f.Context.SecretFile); err != nil {
		return cfg, err
	}
	cfg.TLS, err = readTLS(f.Context.TLS)
	return cfg, err
}

// ControlPath is where a host of the file has its control socket: host<id>.sock below
// baseSinkPath.
func (f *File) ControlPath(h Host) string {
	return below(f.Context.BaseSinkPath, fmt.Sprintf("host%d.sock", h.ID), h.ID)
}

// readSecret reads the secret that the hosts share, which must be closed to others.
func readSecret(path string) ([]byte, error) {
	if path == "" {
		return nil, nil
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read secret: %w", err)
	}
	b = bytes.TrimSpace(b) // it may be binary, so it is not decoded
	if len(b) == 0 {
		return nil, fmt.Errorf("read secret: %s: it is empty", path)
	}
	t := secret.Token{Text: string(b), File: path, TLS: true} // it is never sent
	if err := errors.Join(t.Exposed()...); err != nil {
		return nil, fmt.Errorf("read secret: %w", err)
	}
	return b, nil
}

func readTLS(t TLS) (*tls.Config, error) {
	c, err := tlsfiles.Client("", tlsfiles.Authority(t.CAFile), tlsfiles.Pair{Cert: t.CertFile, Key: t.KeyFile})
	if c != nil {
		c.ClientCAs = c.RootCAs // a host is dialled too
	}
	return c, err
}
