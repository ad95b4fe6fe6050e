package redis

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"slices"

	"github.com/redis/go-redis/v9"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// secured adds the authority and the certificate of c to the TLS settings that the library has read from a URL with a
// host. It returns them with their dialer; both are nil without TLS.
func (c Config) secured(ofURL *tls.Config, host string) (*tls.Config, dialFunc) {
	if ofURL == nil && c.TLS == nil {
		return nil, nil
	}
	all := cmp.Or(ofURL.Clone(), &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12})
	if c.TLS != nil {
		all.RootCAs, all.Certificates, all.GetClientCertificate = c.TLS.RootCAs, c.TLS.Certificates, c.TLS.GetClientCertificate
	}
	return all, func(ctx context.Context, network, addr string) (conn net.Conn, err error) {
		for _, name := range certifiedNames(all.ServerName, addr) {
			one := all.Clone()
			one.ServerName = name
			conn, err = redis.NewDialer(&redis.Options{TLSConfig: one})(ctx, network, addr) // ctx has the dial timeout
			if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); !rejected {
				break
			}
		}
		return conn, err
	}
}

// certifiedNames returns the names of which the certificate at an address must have one, the likelier first. The nodes
// of a service share a certificate for the URL's host, or each has its own.
func certifiedNames(ofURL, addr string) []string {
	own, _, _ := net.SplitHostPort(addr)
	names := []string{own, cmp.Or(ofURL, own)}
	if _, err := netip.ParseAddr(own); err == nil {
		slices.Reverse(names)
	}
	return slices.Compact(names)
}
