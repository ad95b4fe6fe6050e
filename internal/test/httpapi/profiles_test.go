package httpapi_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestProfilesAreForOperators(t *testing.T) {
	t.Parallel()
	const operatorToken = "fedcba9876543210"
	people := filepath.Join(t.TempDir(), "people")
	if err := os.WriteFile(people, []byte("bo viewer "+viewerToken+"\nann operator "+operatorToken), 0o600); err != nil {
		t.Fatal(err)
	}
	url, _ := boxConsole(t, pawl.WithPeople(people))
	get := func(path, token string) *http.Response {
		return begin(t, "GET", url+"/v1/profiles/"+path, "", "Authorization", "Bearer "+token)
	}
	for path, unit := range map[string]string{"cpu?seconds=1": "nanoseconds", "heap": "inuse_space", "goroutine": "TestProfilesAreForOperators"} {
		if status := get(path, viewerToken).StatusCode; status != http.StatusForbidden {
			t.Errorf("%s: a viewer gets %d", path, status)
		}
		unpacked, err := gzip.NewReader(get(path, operatorToken).Body)
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if profile, err := io.ReadAll(unpacked); err != nil || !strings.Contains(string(profile), unit) {
			t.Errorf("%s: the profile lacks %q (%v)", path, unit, err)
		}
	}
	for path, want := range map[string]int{"cpu?seconds=0": 400, "cpu?seconds=1m": 400, "cpu?seconds=301": 400, "memory": 404} {
		if status := get(path, operatorToken).StatusCode; status != want {
			t.Errorf("%s: %d, want %d", path, status, want)
		}
	}
}
