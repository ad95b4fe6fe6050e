package engine

import (
	"net/url"
	"slices"
	"strings"
)

// harmless are the parameters whose values Redact shows: those of the engines, and the usual ones of PostgreSQL and Redis.
var harmless = []string{
	"durability", "replication", "host", "queue", "standby", "cache", "checkpoint", "checkpoint_every", "cycle", "in_memory", "retain", "retain_bytes",
	"keys",
	"forget_ids", "audit", "offers", "offers_bytes", "history", "history_bytes", "shards", "trace", "token_file", "rejoin", "ca", "cert", "key",
	"keeper", "listen", "advertise", "lost", "damaged", "lease", "resume_timeout", "encryption_key_file",
	"schema", "answer_timeout", "relay", "port", "user", "dbname", "service", "passfile", "sslmode", "sslrootcert", "sslcert", "sslkey",
	"application_name", "connect_timeout", "target_session_attrs",
	"topic", "single", "tls", "sasl", "password_file", "redis_password_file", "redis_sentinel_password_file", "redis_ca", "redis_cert", "redis_key",
	"addr", "master_name", "db",
}

// hideValues replaces the value of each parameter that is not known to be harmless.
func hideValues(rawURL string) string {
	start, query, ok := strings.Cut(rawURL, "?")
	if !ok {
		return rawURL
	}
	pairs := strings.Split(query, "&")
	for i, pair := range pairs {
		key, value, isPair := strings.Cut(pair, "=")
		name, _, _ := strings.Cut(key, ".") // the number of a shard may follow
		switch {
		case pair == "" || isPair && value == "" || slices.Contains(harmless, name):
		case !isPair: // the end of a value with "&"
			pairs[i] = hidden
		case name == "redis":
			pairs[i] = key + "=" + hideInner(value)
		default:
			pairs[i] = key + "=" + hidden
		}
	}
	return start + "?" + strings.Join(pairs, "&")
}

// hideInner is hideValues for a URL that is the value of a parameter, escaped or not.
func hideInner(value string) string {
	inner, err := url.QueryUnescape(value)
	if err != nil || !strings.Contains(inner, "://") {
		return hidden
	}
	switch shown := hideValues(inner); {
	case shown == inner:
		return value
	case inner == value:
		return shown
	default:
		return url.QueryEscape(shown)
	}
}
