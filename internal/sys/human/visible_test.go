package human

import (
	"encoding/json"
	"os"
	"testing"
)

// The test of the console reads the same file.
func TestInvisibleCharacters(t *testing.T) {
	var cases map[string]string
	text, err := os.ReadFile("testdata/visible.json")
	if err == nil {
		err = json.Unmarshal(text, &cases)
	}
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range cases {
		if got := Visible(text, ""); got != want {
			t.Errorf("%+q is shown as %+q, want %+q", text, got, want)
		}
	}
}
