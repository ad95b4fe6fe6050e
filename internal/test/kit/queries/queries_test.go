package queries

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestEverySubjectIsListed(t *testing.T) {
	source, err := os.ReadFile("../../../contract/engine/inquiry.go")
	if err != nil {
		t.Fatal(err)
	}
	var declared []engine.Subject
	for _, m := range regexp.MustCompile(`Subject = "(\w+)"`).FindAllSubmatch(source, -1) {
		if s := engine.Subject(m[1]); s != engine.SubjectErasure { // it is an act
			declared = append(declared, s)
		}
	}
	if !slices.Equal(declared, subjects) {
		t.Errorf("the engine has the subjects %v, and the list has %v", declared, subjects)
	}
}
