package flights

import (
	"strings"
	"testing"
)

// TestSomeRowsAreAlike: a flight is identified by its line, since some rows are equal
// otherwise.
func TestSomeRowsAreAlike(t *testing.T) {
	seen, twins := map[string]bool{}, 0
	for row := range strings.Lines(file) {
		key := strings.Join(strings.SplitN(row, ",", 4)[:3], ",")
		if seen[key] {
			twins++
		}
		seen[key] = true
	}
	if twins != 2 {
		t.Errorf("%d pairs of rows agree in time, origin and destination; want 2", twins)
	}
}

func TestParseRefusesBadFiles(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"empty":  {"", "EOF"},
		"header": {"a,b\n", "header"},
		"fields": {header + "\n2001/01/01 00:47,DTW,LAS,1750\n", "line 2"},
		"miles":  {header + "\n2001/01/01 00:47,DTW,LAS,far,66\n", "line 2: miles"},
		"delay":  {header + "\n2001/01/01 00:47,DTW,LAS,1750,66\n2001/01/01 00:48,DTW,LAS,1750,\n", "line 3: delay"},
	} {
		if _, err := parse(c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want one with %q", name, err, c.want)
		}
	}
}
