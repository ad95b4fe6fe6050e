package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf/redis"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
)

// kafkaClient reads how to connect to the brokers.
func kafkaClient(brokers []string, q leader.Parameters) ([]kgo.Opt, error) {
	opts := []kgo.Opt{kgo.SeedBrokers(brokers...)}
	on, err := yes(q, "tls")
	if err != nil {
		return nil, err
	}
	c, err := secure(q, "", on)
	if err != nil {
		return nil, err
	}
	if c != nil {
		opts = append(opts, kgo.DialTLSConfig(c))
	}
	mechanism, user, file := q.Take("sasl"), q.Take("user"), q.Take("password_file")
	if mechanism == "" {
		if user != "" || file != "" {
			return nil, errors.New("a user or a password without sasl: add sasl=scram-sha-512, or plain")
		}
		return opts, nil
	}
	password, err := readPassword(file, "PAWL_KAFKA_PASSWORD")
	if err != nil {
		return nil, err
	}
	if user == "" || password() == "" {
		return nil, errors.New("sasl needs user=NAME, and the password in password_file=FILE or PAWL_KAFKA_PASSWORD")
	}
	plainAuth := func(context.Context) (plain.Auth, error) { return plain.Auth{User: user, Pass: password()}, nil }
	scramAuth := func(context.Context) (scram.Auth, error) { return scram.Auth{User: user, Pass: password()}, nil }
	switch mechanism {
	case "plain":
		if c == nil {
			return nil, errors.New("sasl=plain sends the password as it is: add tls=yes or ca=FILE")
		}
		return append(opts, kgo.SASL(plain.Plain(plainAuth))), nil
	case "scram-sha-256":
		return append(opts, kgo.SASL(scram.Sha256(scramAuth))), nil
	case "scram-sha-512":
		return append(opts, kgo.SASL(scram.Sha512(scramAuth))), nil
	}
	return nil, fmt.Errorf("parameter sasl is %q, not one of plain, scram-sha-256, scram-sha-512", mechanism)
}

// redisClient reads how to connect to Redis.
func redisClient(name string, q leader.Parameters) (c redis.Config, err error) {
	c = redis.Config{URL: q.Take("redis"), Name: name}
	if c.URL == "" {
		return c, errors.New("no Redis is named: add ?redis=redis://HOST:6379 to the URL")
	}
	if c.CurrentPassword, err = readPassword(q.Take("redis_password_file"), "PAWL_REDIS_PASSWORD"); err != nil {
		return c, err
	}
	if c.SentinelPassword, err = readPassword(q.Take("redis_sentinel_password_file"), "PAWL_REDIS_SENTINEL_PASSWORD"); err != nil {
		return c, err
	}
	c.TLS, err = secure(q, "redis_", strings.HasPrefix(c.URL, "rediss:"))
	return c, err
}

// secure reads the parameters ca, cert and key with a prefix. It returns nil if neither they nor on ask for TLS.
func secure(q leader.Parameters, prefix string, on bool) (*tls.Config, error) {
	ca := tlsfiles.Authority(q.Take(prefix + "ca"))
	if on && ca == "" {
		ca = tlsfiles.System
	}
	c, err := tlsfiles.Client("", ca, tlsfiles.Pair{Cert: q.Take(prefix + "cert"), Key: q.Take(prefix + "key")})
	if err != nil {
		return nil, fmt.Errorf("parameters %[1]sca, %[1]scert and %[1]skey: %[2]w", prefix, err)
	}
	if c != nil {
		c.MinVersion = tls.VersionTLS12 // many servers support nothing newer
	}
	return c, nil
}

// readPassword returns a function with the present content of a file if one is named, and else with a variable of
// the environment. While the file cannot be read, the password is that of the start.
func readPassword(file, variable string) (func() string, error) {
	first := secret.Token{Text: os.Getenv(variable)}
	if file == "" {
		return func() string { return first.Text }, nil
	}
	if err := first.Read(file); err != nil {
		return nil, fmt.Errorf("read password: %w", err)
	}
	return func() string {
		var now secret.Token
		if now.Read(file) != nil {
			return first.Text
		}
		return now.Text
	}, nil
}

// yes reads a parameter that is yes or no.
func yes(q leader.Parameters, name string) (bool, error) {
	v := q.Take(name)
	if v != "" && v != "yes" && v != "no" {
		return false, fmt.Errorf("parameter %s is %q, not one of yes, no", name, v)
	}
	return v == "yes", nil
}
