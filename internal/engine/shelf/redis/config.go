package redis

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/url"

	"github.com/redis/go-redis/v9"
)

// Config says where the shelf is.
type Config struct {
	URL      string      // of a server, of sentinels (with master_name=NAME), or of a cluster (with addr=HOST:PORT)
	Name     string      // the hash tag of all keys
	Password string      // replaces that of the URL
	TLS      *tls.Config // its authority and certificate are added to the settings of the URL
	Cluster  bool        // the URL names a node of a cluster: see InCluster

	CurrentPassword  func() string // asked for each new connection; unless it returns "", it replaces Password
	SentinelPassword func() string // default: that in the URL, or else that of the primary
}

func called(password func() string) string {
	if password == nil {
		return ""
	}
	return password()
}

// credentials returns the provider for a client whose URL has a user and a password.
func (c Config) credentials(user, password string) func() (string, string) {
	return func() (string, string) { return user, cmp.Or(called(c.CurrentPassword), c.Password, password) }
}

func (c Config) client() (redis.UniversalClient, error) {
	u, err := url.Parse(c.URL)
	if err != nil { // its text has the URL, which may have a password
		return nil, errors.New("the URL of Redis is malformed: write redis://HOST:6379")
	}
	switch q := u.Query(); {
	case q.Has("master_name"):
		o, err := redis.ParseFailoverURL(c.URL)
		if err != nil {
			return nil, fmt.Errorf("read the URL of the sentinels of Redis: %w", err)
		}
		o.CredentialsProvider = c.credentials(o.Username, o.Password)
		o.TLSConfig, o.Dialer = c.secured(o.TLSConfig, u.Hostname())
		_, primary := o.CredentialsProvider()
		o.SentinelPassword = cmp.Or(called(c.SentinelPassword), o.SentinelPassword, primary)
		return redis.NewFailoverClient(o), nil
	case q.Has("addr") || c.Cluster:
		o, err := redis.ParseClusterURL(c.URL)
		if err != nil {
			return nil, fmt.Errorf("read the URL of the cluster of Redis: %w", err)
		}
		o.CredentialsProvider = c.credentials(o.Username, o.Password)
		o.TLSConfig, o.Dialer = c.secured(o.TLSConfig, u.Hostname())
		return redis.NewClusterClient(o), nil
	}
	o, err := redis.ParseURL(c.URL)
	if err != nil {
		return nil, fmt.Errorf("read the URL of Redis: %w", err)
	}
	o.CredentialsProvider = c.credentials(o.Username, o.Password)
	o.TLSConfig, o.Dialer = c.secured(o.TLSConfig, u.Hostname())
	return redis.NewClient(o), nil
}

// LogTo directs the messages of the client of Redis in this process to a logger, at the level Debug. They repeat the
// errors that its calls return, and go to standard error by default.
func LogTo(log *slog.Logger) { redis.SetLogger(debugLog{log}) }

type debugLog struct{ *slog.Logger }

func (l debugLog) Printf(ctx context.Context, format string, args ...any) {
	l.DebugContext(ctx, fmt.Sprintf(format, args...))
}
