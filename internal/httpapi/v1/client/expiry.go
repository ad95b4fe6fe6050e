package client

import (
	"crypto/tls"
	"crypto/x509"
	"slices"
)

// Expiring returns the certificate that expires first in the chain of the server that was reached last; nil
// without TLS.
func (c *Client) Expiring() *x509.Certificate { return c.expiring.Load() }

// noteExpiry returns a configuration whose connections inform Expiring. Secure may be nil.
func (c *Client) noteExpiry(secure *tls.Config) *tls.Config {
	if secure == nil {
		secure = &tls.Config{MinVersion: tls.VersionTLS12} // the default
	}
	secure.VerifyConnection = func(s tls.ConnectionState) error {
		if len(s.VerifiedChains) > 0 {
			c.expiring.Store(slices.MinFunc(s.VerifiedChains[0], func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }))
		}
		return nil
	}
	return secure
}
