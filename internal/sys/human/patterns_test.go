package human

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestPatterns(t *testing.T) {
	for _, c := range []struct {
		runs        int
		names, want string // ID stands for the number of the run, and UUID for a text of the run
	}{
		{30, "charge,ship/ID,mail", "charge,mail,ship/*"},
		{30, "ship/label,ship/UUID", "ship/*,ship/label"},
		{30, "Stock/ID.Take,Stock/ID.Put,Stock/ID.Count", "Stock/*.Count,Stock/*.Put,Stock/*.Take"},
		{30, "agent/model 1,agent/tool 1 refund call_UUID", "agent/model 1,agent/tool 1 refund call_*"},
		{30, "UUID,mail", "*,mail"},
		{30, "send mail,send fax,send letter", "send fax,send letter,send mail"},
		{3, "stepID", "step0,step1,step2"},
		{2, "ship/ID", "ship/0,ship/1"},
	} {
		var usages []Usage
		for run := range c.runs {
			b := sha256.Sum256([]byte{byte(run)})
			names := strings.NewReplacer("UUID", fmt.Sprintf("%x-%x-%x", b[:4], b[4:6], b[6:12]), "ID", fmt.Sprint(run)).Replace(c.names)
			usages = append(usages, Usage{strings.Split(names, ","), 1})
		}
		patterns := Patterns(usages)
		if got := strings.Join(slices.Compact(slices.Sorted(maps.Values(patterns))), ","); got != c.want {
			t.Errorf("%s gives %s, want %s", c.names, got, c.want)
		}
		for name, pattern := range patterns {
			if !Matches(pattern, name) || pattern != "*" && Matches(pattern, "other") {
				t.Errorf("%q does not single out %q", pattern, name)
			}
		}
	}
}
