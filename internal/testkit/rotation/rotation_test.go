package rotation

import (
	"strconv"
	"testing"
)

func TestConsecutiveCommitsRunEachVariantOnce(t *testing.T) {
	const first = 1234
	for n := 1; n <= 5; n++ {
		for position := range 2 * n {
			runs := 0
			for commits := first; commits < first+n; commits++ {
				if due, _ := isDue(strconv.Itoa(commits), n, position); due {
					runs++
				}
			}
			if runs != 1 {
				t.Errorf("%d commits run the variant at position %d %d times", n, position, runs)
			}
		}
	}
}

func TestSettings(t *testing.T) {
	for setting, valid := range map[string]bool{"": true, "all": true, "-1": false, "some": false} {
		if due, err := isDue(setting, 5, 3); due != valid || (err == nil) != valid {
			t.Errorf("%q gives %v, %v", setting, due, err)
		}
	}
}
