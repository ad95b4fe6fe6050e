package serve

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"strconv"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// takeLocalURL takes the data directory and the parameters of the engine from --engine local:DIR?PARAMETERS, and clears that flag.
func (s *serveCLI) takeLocalURL(given func(flag string) bool) error {
	u, err := engine.ParseURL(s.Engine)
	if err != nil {
		return cli.Usagef("--engine: %v", err)
	}
	dir, badDir := url.PathUnescape(u.Opaque)
	s.parameters, err = url.ParseQuery(u.RawQuery)
	switch dir, err = cmp.Or(dir, u.Path), errors.Join(badDir, err); {
	case err != nil:
		return cli.Usagef("--engine: %v", err)
	case dir == "" || u.Host != "" || u.User != nil || u.Fragment != "":
		return cli.Usagef("--engine %s: write local:./data or local:/var/lib/data, and then the parameters", engine.Redact(s.Engine))
	case given("data") && dir != s.data:
		return cli.Usagef("--data %s and --engine local:%s differ: leave --data out", s.data, dir)
	}
	s.data, s.Engine = dir, ""
	if !given("hosts") {
		return nil
	}
	for _, name := range []string{"durability", "replication", "host", "queue", "standby"} {
		if s.parameters.Has(name) {
			return cli.Usagef("--hosts sets up the replication: leave the parameter %s out of --engine", name)
		}
	}
	return nil
}

// localURL returns the URL of the engine in the data directory. As on every engine, a parameter of --engine replaces its flag.
func (s *serveCLI) localURL(durability string) *url.URL {
	q := url.Values{"durability": {durability}, "history": {s.history}, "history_bytes": {s.historyBytes}}
	q.Set("in_memory", strconv.Itoa(s.inMemory))
	if s.keys > 0 {
		q.Set("keys", s.keys.String())
	}
	if s.offers != "" {
		q.Set("offers", s.offers)
	}
	if s.trace != "" {
		q.Set("trace", s.trace)
	}
	maps.Copy(q, s.parameters)
	return &url.URL{Scheme: "local", Opaque: url.PathEscape(s.data), RawQuery: q.Encode()}
}
