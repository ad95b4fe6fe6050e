package v1

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// CodeUnauthorized: the request carries no token, or another one.
const CodeUnauthorized engine.Code = "unauthorized"

// ListenTCP listens on host:port, with TLS if secure is not nil. It refuses any
// address but a loopback one unless secure asks clients for certificates (mutual
// TLS), or a token was set, since that of the owner is for one machine. The caller demands it with [Guard].
func ListenTCP(ctx context.Context, address, token string, secure *tls.Config) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, err)
	}
	mutual := secure != nil && secure.ClientAuth == tls.RequireAndVerifyClientCert
	if token == "" && !mutual && !secret.Local(host) {
		return nil, fmt.Errorf("listen on %s: other machines can reach this address, and need a credential: give a token or mutual TLS, or listen on 127.0.0.1", address)
	}
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, err)
	}
	if secure != nil {
		l = tls.NewListener(socket.Intact(l), secure)
	}
	return l, nil
}

// RefusePlaintext answers an HTTP request that came without TLS to a port that wants it,
// with a problem that says so.
func RefusePlaintext(w io.Writer) error {
	p := problem(CodeBadRequest, "this port speaks TLS: ask https://, with ?ca=FILE (and &cert=FILE&key=FILE for mutual TLS) on the command line")
	b, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("refuse plaintext: %w", err)
	}
	resp := http.Response{
		StatusCode: p.Status, ProtoMajor: 1, ProtoMinor: 1, Close: true,
		Header:        http.Header{"Content-Type": {"application/problem+json"}},
		Body:          io.NopCloser(bytes.NewReader(b)),
		ContentLength: int64(len(b)),
	}
	return resp.Write(w)
}
