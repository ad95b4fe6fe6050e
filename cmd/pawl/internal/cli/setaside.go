package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/queue/replica"
)

// surveyPatience is how long a command waits for a host that does not answer.
const surveyPatience = 3 * time.Second

// ConfirmSetAside compares the journal in the data directory of a stopped host with those of the other hosts, and
// asks if it has records that they lack. It also asks if it cannot compare them.
func (c *CLI) ConfirmSetAside(ctx context.Context, dir string) error {
	hosts, _ := replica.StoredHosts(filepath.Join(dir, "journal")) // a replaced directory has the error and the list
	var best *remote.Surveyed
	var silent []string
	for _, h := range c.survey(ctx, hosts) {
		switch {
		case h.Err != nil:
			silent = append(silent, fmt.Sprintf("\n  %s: %v", h.Address, h.Err))
		case best == nil || h.Last > best.Last:
			best = &h
		}
	}
	var after engine.Position
	if best != nil {
		after = best.Last
	}
	n, _, err := local.RecordsBehind(dir, after)
	switch {
	case err != nil:
		return c.Confirm(fmt.Sprintf("The records in %s cannot be counted: %v. Set them aside?", dir, err))
	case n == 0:
		return nil
	case best == nil:
		return c.Confirm(fmt.Sprintf("%s has %d records, and no host answers that could have them too:%s\nSet them aside?", dir, n, strings.Join(silent, "")))
	}
	return c.Confirm(fmt.Sprintf("%s has %d records more than %s, which has the most among the hosts that answer. "+
		"If they are acknowledged, the application loses them. Set them aside?", dir, n, best.Address))
}

// survey asks hosts for the ends of their journals, with the token and the certificates that reach the application.
func (c *CLI) survey(ctx context.Context, hosts []string) []remote.Surveyed {
	if len(hosts) == 0 {
		return nil
	}
	parameters := url.Values{}
	if named, err := engine.ParseURL(cmp.Or(c.Engine, c.Getenv("PAWL_ENGINE"))); err == nil && named.Scheme == "pawl" {
		parameters = named.Query()
	}
	if c.TokenFile != "" {
		parameters.Set("token_file", c.TokenFile)
	}
	ctx, cancel := context.WithTimeout(ctx, surveyPatience)
	defer cancel()
	return remote.Survey(ctx, &url.URL{Scheme: "pawl", Host: strings.Join(hosts, ","), RawQuery: parameters.Encode()}, c.GuestOptions())
}
