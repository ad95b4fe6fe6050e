//go:build systems

package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

var wrappingKey = regexp.MustCompile(`the first key wraps the data key; its id is (\w+)`)

// An operator has rotated the key, and then meets a copy and a dump that need the retired key. Each time the operator does what Pawl says.
func TestTheAdviceForARetiredKeyUndoesNoRotation(t *testing.T) {
	e, m, dir := dumpedPostgres(t), newMarkers(), t.TempDir()
	retired, present := newKey(), newKey()
	file := keyFile(t, retired)
	url := e.url + "encryption_key_file=" + file
	keyOfData := func(url string) string {
		return wrappingKey.FindStringSubmatch(comesToPrint(t, "the first key wraps", at(url, "doctor")...))[1]
	}
	// A second application has the same file, and is down during the rotation.
	idle := url + "&schema=idle"
	app, ctx := m.open(t, idle)
	m.work(ctx, t, 0)
	succeeds(t, app.Close())

	web := "http://" + goldenLeader(t, url+"&").Line("/ui/ tcp=")
	_, ctx = m.open(t, url)
	m.work(ctx, t, 0)
	prints(t, v1.ExitDone, "orders", at(url, "backup", dir)...)
	older, _ := command(t, "restore", dir, "--ls", "-o", "id")
	writeKeys(t, file, present, retired)
	rotatedTo := keyOfData(url)
	writeKeys(t, file, present)
	prints(t, v1.ExitDone, "orders", at(url, "backup", dir)...)

	restore := []string{"restore", dir, "--copy", strings.TrimSpace(older), "--to", url + "&schema=restored"}
	for _, args := range [][]string{at(url, "backup", dir, "--verify"), {"backup", dir, "--verify", "--encryption-key-file", file}, restore} {
		out, exit := command(t, args...)
		if exit == v1.ExitDone || strings.Contains(out, "key first") || !strings.Contains(out, "into a new file") || !strings.Contains(out, "Leave "+file+" as it is") {
			t.Errorf("pawl %s: exit %d:\n%s", args, exit, out)
		}
	}
	both := keyFile(t, retired, present)
	prints(t, v1.ExitDone, "orders", at(url, "backup", dir, "--verify", "--encryption-key-file", both)...)
	prints(t, v1.ExitDone, "restored", append(restore, "--encryption-key-file", both)...)
	if got := keyOfData(url + "&schema=restored"); got != rotatedTo {
		t.Errorf("the restored data have the key %s, want %s", got, rotatedTo)
	}

	for _, args := range [][]string{{"doctor"}, {"ps"}, {"serve", "--listen", "127.0.0.1:0"}} {
		if out, exit := command(t, at(idle, args...)...); exit == v1.ExitDone || !strings.Contains(out, "If you have retired that key or are replacing it, add it at the end") {
			t.Errorf("pawl %s: exit %d:\n%s", args, exit, out)
		}
	}
	writeKeys(t, file, present, retired)
	m.open(t, idle)
	if first, second := keyOfData(url), keyOfData(idle); first != rotatedTo || second != rotatedTo {
		t.Errorf("the data have the keys %s and %s, want %s", first, second, rotatedTo)
	}
	prints(t, v1.ExitFound, "Otherwise put it first", at(e.url+"encryption_key_file="+both, "doctor")...)

	// A file that loses the key in use is a problem while all is served, and that key goes first again.
	writeKeys(t, file, retired)
	if out := comesToPrint(t, "key_missing  engine", "problems", "--engine", web); !strings.Contains(out, "until the key "+rotatedTo+" is back") {
		t.Errorf("pawl problems prints\n%s", out)
	}
	prints(t, v1.ExitFound, "key_missing", "doctor", "--engine", web)
	m.work(ctx, t, 1)
	writeKeys(t, file, present, retired)
	comesToPrint(t, "nothing is failing", at(url, "problems")...)

	// The commands that read copies find the keys wherever the other commands do.
	if out, exit := command(t, "backup", dir, "--verify", "--engine", url); exit != v1.ExitDone || strings.Contains(out, "no effect") {
		t.Errorf("pawl backup --verify --engine: exit %d:\n%s", exit, out)
	}
	t.Setenv("PAWL_ENGINE", url)
	prints(t, v1.ExitDone, "orders", "backup", dir, "--verify")
	prints(t, v1.ExitDone, "can restore", "restore", dir, "--to", "local:"+t.TempDir(), "--dry-run")
	t.Setenv("PAWL_ENGINE", url+".missing")
	prints(t, v1.ExitUsage, file+".missing", "backup", dir, "--verify")
	t.Setenv(encryption.Variable, retired+","+present) // a machine that has the application's URL, and not its file
	prints(t, v1.ExitDone, "orders", "backup", dir, "--verify")
	t.Setenv("PAWL_ENGINE", e.url+"encryption_key_file="+keyFile(t, present))
	prints(t, v1.ExitDone, "orders", "backup", dir, "--verify")
}
