// Package tlsfiles makes TLS configurations of the PEM files that an operator
// names: certificates, keys, and authorities. Each side names its own by
// [Pair]; an [Authority] signs those of the other side.
//
//	server   Pair, and an Authority for mutual TLS: clients must show a certificate of it
//	client   Authority of the server, and a Pair for mutual TLS
//
// The oldest version spoken is TLS 1.3. A Pair is read again for each new connection, so it
// can be renewed without a restart. An Authority is read once.
package tlsfiles

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// Pair names the files of a certificate, with its intermediate certificates, and of its
// private key. Zero: none.
type Pair struct{ Cert, Key string }

// Authority names a file with the certificates that sign those of the other side. Empty:
// none. For a client, "system" means the authorities that the machine trusts.
type Authority string

// System is the authority that a machine trusts, for clients.
const System Authority = "system"

// errHalf is the error of a certificate without a key, or a key without one.
var errHalf = errors.New("a certificate and its key go together: name both files")

// Server makes the configuration of a server that shows own. With clients, its
// clients must show a certificate that clients has signed. It is nil, without an
// error, if nothing is named.
func Server(own Pair, clients Authority) (*tls.Config, error) {
	if own == (Pair{}) {
		if clients != "" {
			return nil, errors.New("a certificate authority for clients is set, but the server has no certificate of its own")
		}
		return nil, nil
	}
	pair, err := own.load()
	if err != nil {
		return nil, err
	}
	current := own.renewing(&pair)
	c := &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{"h2", "http/1.1"}}
	c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current(), nil }
	if clients == "" {
		return c, nil
	}
	if clients == System {
		return nil, errors.New("the system's certificate authorities cannot be used to check clients: name a file")
	}
	c.ClientAuth = tls.RequireAndVerifyClientCert
	c.ClientCAs, err = clients.load()
	return c, err
}

// Client makes the configuration of a client that reaches host, whose certificate
// must be of the given authority, and shows own if it is asked to. It is nil,
// without an error, if nothing is named.
func Client(host string, servers Authority, own Pair) (*tls.Config, error) {
	if servers == "" {
		if own != (Pair{}) {
			return nil, fmt.Errorf("a client certificate is set, but no certificate authority to check the server: name its file, or %q", System)
		}
		return nil, nil
	}
	c := &tls.Config{MinVersion: tls.VersionTLS13, ServerName: host}
	var err error
	if servers != System {
		if c.RootCAs, err = servers.load(); err != nil {
			return nil, err
		}
	}
	if own == (Pair{}) {
		return c, nil
	}
	pair, err := own.load()
	if err != nil {
		return nil, err
	}
	c.Certificates = []tls.Certificate{pair}
	current := own.renewing(&pair)
	c.GetClientCertificate = func(asked *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if now := current(); asked.SupportsCertificate(now) == nil {
			return now, nil
		}
		return new(tls.Certificate), nil // none, as crypto/tls does
	}
	return c, nil
}

// renewing returns a function with the certificate that is in the files. While they do not fit, as between the
// writes of the two, it returns the last good one.
func (p Pair) renewing(last *tls.Certificate) func() *tls.Certificate {
	var mu sync.Mutex
	var loaded []byte // the content of the file of last
	return func() *tls.Certificate {
		mu.Lock()
		defer mu.Unlock()
		if text, err := os.ReadFile(p.Cert); err == nil && !bytes.Equal(text, loaded) {
			if c, err := p.load(); err == nil {
				last, loaded = &c, text
			}
		}
		return last
	}
}

func (p Pair) load() (tls.Certificate, error) {
	if p.Cert == "" || p.Key == "" {
		return tls.Certificate{}, errHalf
	}
	var c tls.Certificate
	cert, errCert := readPEM(p.Cert)
	key, errKey := readPEM(p.Key)
	err := cmp.Or(errCert, errKey)
	if err == nil {
		c, err = tls.X509KeyPair(cert, key)
	}
	if err != nil {
		return c, fmt.Errorf("read certificate %s and its key %s: %w", p.Cert, p.Key, err)
	}
	return c, nil
}

func (a Authority) load() (*x509.CertPool, error) {
	pem, err := readPEM(string(a))
	if err != nil {
		return nil, fmt.Errorf("read certificates of the authority: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("read certificates of the authority: there is none in %s", a)
	}
	return pool, nil
}

// readPEM reads a file as editors save it.
func readPEM(file string) ([]byte, error) {
	text, err := human.ReadLines(file)
	return []byte(text), err
}
