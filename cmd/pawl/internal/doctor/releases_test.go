package doctor

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func TestExamineReleases(t *testing.T) {
	for releases, want := range map[[3]string]string{
		{"v0.2.0", "v0.2.0", ""}:       "",
		{"v0.2.0", "(devel)", ""}:      "",
		{"v0.2.0", "v0.1.0", "v0.2.0"}: ": v0.1.0 on b; v0.2.0 on a, c",
	} {
		found := examineReleases([]v1.Worker{{Name: "a", Release: releases[0]}, {Name: "b", Release: releases[1]}, {Name: "c", Release: releases[2]}})
		if (found == nil) != (want == "") || found != nil && (found[0].OK || !strings.HasSuffix(found[0].Says, want)) {
			t.Errorf("%q: %+v, want %q", releases, found, want)
		}
	}
}
