//go:build packages

package ordinary_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// TestRenameBesideOldRelease rolls out a release that renames a charge, on PostgreSQL, under open runs. The old release
// stays up. Each run must end with each charge once and without an operator, and Pawl must say which release is needed.
func TestRenameBesideOldRelease(t *testing.T) {
	const runs = 500
	var all []*lives.Life
	for n := range runs {
		all = append(all, lives.Renaming(fmt.Sprint("renaming-", n)))
	}
	beside := rollout{versions: rising, postgres: true, sideBySide: true}
	player := spawn.Command(t.Context(), lifePlayers).Args
	o := &operator{site: newSite(t, beside, newOutside(t, all, map[string]*lives.World{}), t.TempDir(), player)}
	o.live(0)
	o.live(1)
	if summary := o.summaryOf("v1"); !strings.HasPrefix(summary, "v1 is still needed by ") || !strings.HasSuffix(summary, `do not match other releases at "charge"`) {
		t.Errorf("while the runs are open, the summary of v1 is %q", summary)
	}
	for o.release++; o.release < lives.Releases; o.release++ { // the remaining gates, without a deployment
		o.forEach(o.advance)
		o.settle(func(context.Context) bool { return true })
	}
	o.judge()
	if summary := o.summaryOf("v1"); summary != "" {
		t.Errorf("after the runs have ended, the summary of v1 is %q", summary)
	}
}

// summaryOf returns the sentence that pawl releases and the console show for a version.
func (o *operator) summaryOf(version string) string {
	var releases report.Releases
	succeeds(o.t, o.api.Report(o.t.Context(), "/v1/releases", nil, &releases))
	i := slices.IndexFunc(releases.Items, func(r report.Release) bool { return r.Version == version })
	if i < 0 {
		o.t.Fatalf("%s is not among the releases %+v", version, releases)
	}
	return releases.Items[i].Summary
}
