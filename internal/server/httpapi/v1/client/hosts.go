package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// hostsPatience is how long a client waits for one of several hosts to be ready: longer than
// a take-over lasts.
const hostsPatience = 5 * time.Second

// base returns the URL at which /v1 answers. Of several hosts it selects the first that says
// that it is ready, for each request: one that accepts connections may still hang.
func (c *Client) base(ctx context.Context) (string, error) {
	if len(c.bases) == 1 {
		return c.bases[0], nil
	}
	asking, cancel := context.WithTimeout(ctx, hostsPatience)
	defer cancel()
	type answer struct {
		base string
		err  error
	}
	answers := make(chan answer, len(c.bases)) // late ones are not read
	for _, base := range c.bases {
		go func() { answers <- answer{base, c.awaitReady(asking, base)} }()
	}
	var causes []string
	for range c.bases {
		a := <-answers
		if a.err == nil {
			return a.base, nil
		}
		causes = append(causes, a.err.Error())
	}
	if ctx.Err() != nil {
		return "", context.Cause(ctx)
	}
	return "", &Unreachable{Engine: c.engine, Err: errors.New(strings.Join(causes, "; "))}
}

// awaitReady waits until a host is ready, for as long as it answers that it is not.
func (c *Client) awaitReady(ctx context.Context, base string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/v1/health/ready", nil)
	if err != nil {
		return err
	}
	for answered := false; ; answered = true {
		resp, err := c.http.Do(r)
		if err != nil && answered {
			return fmt.Errorf("%s reaches no leader: more than half of the hosts must run", r.Host)
		}
		if err != nil {
			return err
		}
		if _ = resp.Body.Close(); resp.StatusCode < http.StatusInternalServerError { // the request will get the same rejection
			return nil
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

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
