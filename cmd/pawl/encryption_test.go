//go:build systems

package main

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func newKey() string {
	key := make([]byte, 32)
	rand.Read(key)
	return base64.StdEncoding.EncodeToString(key)
}

// keyFile returns a new file with keys.
func keyFile(t *testing.T, keys ...string) string {
	file := filepath.Join(t.TempDir(), "key")
	writeKeys(t, file, keys...)
	return file
}

func writeKeys(t *testing.T, file string, keys ...string) {
	succeeds(t, os.WriteFile(file+".new", []byte(strings.Join(keys, "\n")+"\n"), 0o600))
	succeeds(t, os.Rename(file+".new", file))
}

func eachDumpedEngine(t *testing.T, test func(t *testing.T, e dumped)) {
	for name, start := range dumpedEngines {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, start(t))
		})
	}
}

func at(url string, args ...string) []string { return append(args, "--engine", url, "--app", "orders") }

// numberInRing ends the name of a table of a ring on PostgreSQL. The time of the upkeep decides which tables of a ring have rows.
var numberInRing = regexp.MustCompile(`_\d$`)

// markedPlaces runs the application until its markers are in the journal, the store and the history. It returns the kinds of
// markers that each place shows. All tables of a ring are one place.
func markedPlaces(t *testing.T, e dumped, url string) (m markers, shown map[string][]string) {
	m, round := newMarkers(), 0
	app, ctx := m.open(t, url+"cycle=64KiB&retain=0s&checkpoint=32KiB")
	eventually(t, func() error {
		m.work(ctx, t, round)
		round++
		if out, _ := command(t, at(url, "history")...); !strings.Contains(out, "\nhistory ") {
			return fmt.Errorf("there is no history yet:\n%s", out)
		}
		return nil
	})
	succeeds(t, app.Close())
	app, ctx = m.open(t, url)
	m.work(ctx, t, round)
	prints(t, v1.ExitDone, m["run id"]+"0", at(url, "runs", "ls", "--limit", "0", "--label", "customer="+m["label"])...)
	prints(t, v1.ExitDone, m["error"], at(url, "invocations", "ls", "--since", "1h", "--limit", "0", "-o", "json")...)
	prints(t, v1.ExitDone, m["map value"], at(url, "state", "get", "Safe/"+m["actor id"], "entries", m["map key"])...)
	backup := t.TempDir()
	prints(t, v1.ExitDone, "orders", at(url, "backup", backup)...)
	succeeds(t, app.Close())

	places := e.dump()
	places["backup"], shown = contentOf(t, backup), map[string][]string{}
	m["secret for joining"] = `"token":`
	for place, content := range places {
		if kinds := m.in(content); kinds != nil {
			place = numberInRing.ReplaceAllString(place, "")
			shown[place] = append(shown[place], kinds...)
		}
	}
	return m, shown
}

func TestEncryptedDataShowNoMarker(t *testing.T) {
	t.Parallel()
	eachDumpedEngine(t, func(t *testing.T, e dumped) {
		if _, shown := markedPlaces(t, e, e.url+"encryption_key_file="+keyFile(t, newKey())+"&"); len(shown) > 0 {
			t.Errorf("markers can be read: %v", shown)
		}
	})
}

// This test shows that the other one looks at the right places.
func TestPlainDataShowAllMarkers(t *testing.T) {
	t.Parallel()
	eachDumpedEngine(t, func(t *testing.T, e dumped) {
		m, shown := markedPlaces(t, e, e.url)
		want := []string{"backup", "table cells", "table chunks_blob", "table chunks_history", "table chunks_sst", "table log"}
		if strings.HasPrefix(e.url, "kafka") {
			want = []string{"Redis", "backup", "topic pawl.orders", "topic pawl.orders.history"}
		}
		if got := slices.Sorted(maps.Keys(shown)); !slices.Equal(got, want) {
			t.Errorf("the places with markers are %q, want %q", got, want)
		}
		delete(shown, "backup")
		delete(m, "idempotency key") // the engine gets only its hash
		for kind := range m {
			if !slices.Contains(slices.Concat(slices.Collect(maps.Values(shown))...), kind) {
				t.Errorf("no server shows the marker of the %s", kind)
			}
		}
	})
}

// The parameters that give up damaged or lost records do not apply either.
func TestAWrongKeyChangesNoByte(t *testing.T) {
	t.Parallel()
	eachDumpedEngine(t, func(t *testing.T, e dumped) {
		right, m := e.url+"encryption_key_file="+keyFile(t, newKey()), newMarkers()
		app, ctx := m.open(t, right)
		m.work(ctx, t, 0)
		succeeds(t, app.Close())
		before := e.dump()
		for parameters, advice := range map[string]string{"": "PAWL_ENCRYPTION_KEY", "encryption_key_file=" + keyFile(t, newKey()) + "&": "a different key"} {
			for _, daring := range []string{"", "lost=accept&damaged=0"} {
				url := e.url + parameters + daring
				if out, exit := command(t, at(url, "serve", "--listen", "127.0.0.1:0")...); exit == v1.ExitDone || !strings.Contains(out, advice) || strings.Contains(out, "is damaged") {
					t.Errorf("pawl serve on %s: exit %d:\n%s", url, exit, out)
				}
				prints(t, v1.ExitUsage, advice, at(url, "ps")...)
				prints(t, v1.ExitFound, advice, at(url, "doctor")...)
			}
		}
		if !reflect.DeepEqual(e.dump(), before) {
			t.Error("the data have changed")
		}
		_, ctx = m.open(t, right)
		m.work(ctx, t, 1)
	})
}

// The guide's steps: data move in by a backup, the key is replaced while the application runs, and data move out again.
func TestEncryptionGuide(t *testing.T) {
	t.Parallel()
	e, m, dir := dumpedPostgres(t), newMarkers(), t.TempDir()
	first, second := newKey(), newKey()
	file := keyFile(t, first)
	plain, encrypted := e.url+"schema=plain", e.url+"schema=safe&shards=1&encryption_key_file="+file

	app, ctx := m.open(t, plain)
	m.work(ctx, t, 0)
	prints(t, v1.ExitDone, "orders", at(plain, "backup", dir+"/plain")...)
	succeeds(t, app.Close())
	if out, exit := command(t, at(plain+"&encryption_key_file="+file, "serve", "--listen", "127.0.0.1:0")...); exit == v1.ExitDone || !strings.Contains(out, "pawl restore") {
		t.Errorf("a key for plain data: exit %d:\n%s", exit, out)
	}
	prints(t, v1.ExitDone, "restored", "restore", dir+"/plain", "--to", encrypted)
	server := goldenLeader(t, encrypted+"&")
	web := "http://" + server.Line("/ui/ tcp=")
	app, ctx = m.open(t, encrypted)
	m.work(ctx, t, 1)
	prints(t, v1.ExitUsage, "--encryption-key-file", "backup", dir+"/safe", "--engine", web)
	prints(t, v1.ExitDone, "orders", "backup", dir+"/safe", "--engine", web, "--encryption-key-file", file)

	writeKeys(t, file, second, first)
	comesToPrint(t, "the first key wraps the data key", at(encrypted, "doctor")...)
	writeKeys(t, file, second)
	m.work(ctx, t, 2)
	server.Kill()
	m.work(ctx, t, 3)
	succeeds(t, app.Close())
	app, ctx = m.open(t, encrypted)
	m.work(ctx, t, 4)

	prints(t, v1.ExitUsage, "a different key", "restore", dir+"/safe", "--to", encrypted, "--dry-run")
	prints(t, v1.ExitDone, "orders", at(encrypted, "backup", dir+"/last")...)
	succeeds(t, app.Close())
	prints(t, v1.ExitUsage, "--encryption-key-file", "restore", dir+"/last", "--to", "local:"+dir+"/data")
	prints(t, v1.ExitDone, "restored", "restore", dir+"/last", "--to", "local:"+dir+"/data", "--encryption-key-file", file)
	_, ctx = m.open(t, "local:"+dir+"/data")
	m.work(ctx, t, 5)
}
