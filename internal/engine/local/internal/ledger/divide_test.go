package ledger

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

func TestEachMapHasARuleForShards(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	constant, found := regexp.MustCompile(`\b(map[A-Z]\w*) += "(\w+)"`), 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range constant.FindAllStringSubmatch(string(text), -1) {
			if found++; owners[m[2]] == nil && !IsLeftOutOfCopies(Actor, m[2]) {
				t.Errorf("%s has no rule in owners, so a restore into shards would refuse it", m[1])
			}
		}
	}
	if found < len(owners) {
		t.Errorf("found the names of %d maps, and there are %d rules", found, len(owners))
	}
}

func TestUnknownEntriesHaveNoOwner(t *testing.T) {
	for want, e := range map[string]record.Entry{
		`the map "later"`:      {Map: "later", Key: "k"},
		`entry for "later"`:    {Map: mapDue, Key: strings.Repeat("k", numberSize+idSize), Value: []byte("later")},
		"not a record of ours": {Map: mapStored, Key: "short"},
	} {
		if _, err := OwnerOf(e); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", e.Map, err, want)
		}
	}
}
