package messages

import "testing"

func TestDialect(t *testing.T) {
	for text, want := range map[string]int{
		"The run goes\n on with the corrected release.":                  2,
		"An undo takes the charge back after the first try.":             2,
		"The keeper tells each component.":                               2,
		"The leader (`keeper` in `pawl ps`) sets pawl_keeper_epoch.":     0,
		"Run pawl components, or pass --component. role=x component=web": 0,
		"Catch it in a try block, and see [failover](#a-keeper-fails).":  0,
		"The run continues when you deploy the fix.":                     0,
	} {
		if got := Dialect(text); len(got) != want {
			t.Errorf("%q: got %q, want %d complaints", text, got, want)
		}
	}
}
