//go:build systems

package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// fileKind selects a file of a site, and a place in that file.
type fileKind struct {
	name    string
	pattern string
	marker  []byte // the file has these bytes, and the place is among them. Without a marker the place is the middle of the last file
	// holds has the beginnings of the names whose data such a file has. All other work must continue.
	holds []string
	// isEssential says that no engine can open without the whole file.
	isEssential bool
}

var fileKinds = []fileKind{
	{"table", "state/*.sst", sheetOf("30"), []string{"Drawer/"}, true},
	{"result of a brief run", "state/*.blob", resultOf("brief/3"), []string{"kept/"}, true},
	{"result of a kept run", "state/*.blob", resultOf("kept/3"), []string{"kept/"}, true},
	{"steps of a brief run", "state/*.blob", pageOf("brief/3"), nil, true},
	{"steps of a kept run", "state/*.blob", pageOf("kept/3"), nil, true},
	{"steps of a sleeping run", "state/*.blob", pageOf("sleeper/3"), []string{"sleeper/", "waiter/"}, true},
	{"steps of a waiting run", "state/*.blob", pageOf("waiter/3"), []string{"sleeper/", "waiter/"}, true},
	{"manifest", "state/MANIFEST-*", nil, nil, true},
	{"marker", "state/marker.manifest.*", nil, nil, true},
	{"options", "state/OPTIONS-*", nil, nil, true},
	{"earlier state", "state-earlier/*/MANIFEST-*", nil, nil, false},
	{"index", "journal-index/*.idx", nil, nil, false},
	{"history", "history/*", nil, nil, false},
	{"journal", "journal/*.cycle", sheetOf("10"), []string{"Drawer/"}, true},
}

// find returns the file of the kind, or "" if the site has none.
func (k *fileKind) find(files map[string][]byte) (name string, place int) {
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(files))) {
		if matches, _ := path.Match(k.pattern, name); !matches {
			continue
		}
		if k.marker == nil {
			return name, len(files[name]) / 2
		}
		if at := bytes.Index(files[name], k.marker[700:732]); at >= 0 {
			return name, at
		}
	}
	return "", 0
}

// harm returns the new content of a file, or nil for its removal.
type harm struct {
	name      string
	do        func(content []byte, place int) []byte
	keepsSize bool
}

func flipped(content []byte, place int) []byte {
	content = slices.Clone(content)
	content[place] ^= 0x10
	return content
}

var harms = []harm{
	{"flipped", flipped, true},
	{"flipped at the end", func(b []byte, _ int) []byte { return flipped(b, len(b)-min(len(b), 20)) }, true},
	{"shortened", func(b []byte, place int) []byte { return b[:place] }, false},
	{"removed", func([]byte, int) []byte { return nil }, false},
}

// TestDamage harms each kind of file in turn. Then a Keep ends, runs wake, and a backup is made.
func TestDamage(t *testing.T) {
	if testing.Short() {
		t.Skip("starts engines for minutes")
	}
	t.Setenv("PAWL_SUSPEND_AFTER", "1ms")
	for name, newSite := range map[string]func(*testing.T) site{"directory": newOneHost, "hosts": newThreeHosts, "shelf": newOnShelf} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			original, office := filledSite(t, newSite)
			files := original.files()
			for _, kind := range fileKinds {
				file, place := kind.find(files)
				if isElsewhere := name == "shelf" && slices.Contains([]string{"journal", "earlier state"}, kind.name); isElsewhere {
					continue
				} else if file == "" {
					t.Fatalf("none of %q is of the kind %q", slices.Sorted(maps.Keys(files)), kind.name)
				}
				for _, h := range harms {
					sharesItsFile := strings.HasSuffix(kind.name, "brief run") || kind.name == "steps of a sleeping run" // with the next kind
					if len(files[file]) == 0 && h.name != "removed" || sharesItsFile && h.name != "flipped" {
						continue
					}
					c := damageCase{kind: kind, harm: h, file: file, content: h.do(files[file], place), hasCopies: name == "hosts"}
					t.Run(kind.name+" "+h.name, func(t *testing.T) { c.run(t, original.clone(t), office.clone()) })
					// A shelf whose file shrinks may have fallen back as a whole, so its leader ends, and the next opening is as above.
					if c.isLive = true; strings.HasSuffix(kind.name, "of a kept run") && (h.keepsSize || name != "shelf") {
						t.Run(kind.name+" "+h.name+" while it serves", func(t *testing.T) { c.run(t, original.clone(t), office.clone()) })
					}
				}
			}
		})
	}
}

// filledSite returns a stopped site in which no Keep and no sleep had ended, at a time when all of them are over.
func filledSite(t *testing.T, newSite func(*testing.T) site) (site, *scanOffice) {
	for keep := 5 * time.Second; ; keep *= 2 {
		s, office := newSite(t), &scanOffice{keep: keep, scans: map[string]int{}}
		url, output := s.serve(shortJournal)
		if url == "" {
			t.Fatal(output)
		}
		firstLapse := office.fill(t, url)
		eventually(t, func() error {
			table, _ := fileKinds[0].find(s.files())
			return errorUnless(table != "", "no checkpoint has the drawers")
		})
		if s.stop(); time.Until(firstLapse) > 0 { //nolint:forbidigo // the times of Keep are real
			<-time.After(keep + time.Second)
			return s, office
		}
	}
}

type damageCase struct {
	kind      fileKind
	harm      harm
	file      string
	content   []byte
	hasCopies bool // other hosts have the data, so nothing may fail
	isLive    bool // the harm comes after the start
}

func (c damageCase) run(t *testing.T, s site, office *scanOffice) {
	name := path.Base(c.file)
	if !c.isLive {
		s.replace(c.file, c.content)
		if isChecked := path.Ext(name) == ".sst" || path.Ext(name) == ".blob"; isChecked && !strings.Contains(s.doctor(), name) {
			t.Errorf("the doctor does not name %s:\n%s", name, s.doctor())
		}
	}
	url, output := s.serve("")
	if url == "" {
		c.checkRefusal(t, output)
		_, advice, isAdvised := strings.Cut(output, "run: truncate ")
		if !isAdvised {
			return
		}
		succeeds(t, exec.CommandContext(t.Context(), "sh", "-c", "truncate "+advice).Run())
		if url, output = s.serve(""); url == "" {
			t.Fatal(output)
		}
	}
	if c.isLive {
		s.replace(c.file, c.content)
	}
	explain := explainer(t, url)
	failed := office.audit(t, url, explain)
	c.checkFailures(t, failed, explain)
	c.checkBackup(t, url, office, failed)
}

// checkRefusal judges an engine that does not start.
func (c damageCase) checkRefusal(t *testing.T, output string) {
	t.Log("the engine does not start: ", output)
	hasIntactParts := c.kind.marker != nil && c.harm.name == "flipped" && c.kind.name != "journal"
	if !c.kind.isEssential || hasIntactParts {
		t.Error("unrelated work has stopped")
	}
	if isNamed := strings.Contains(output, path.Base(c.file)) || c.kind.marker == nil && strings.Contains(output, "MANIFEST"); !isNamed || strings.Contains(output, "panic") {
		t.Errorf("the refusal does not name %s", c.file)
	}
}

func (c damageCase) checkFailures(t *testing.T, failed map[string]string, explain func(string) string) {
	if len(failed) > 0 {
		t.Log("these fail: ", slices.Sorted(maps.Keys(failed)))
	}
	isOneBlock := c.harm.name == "flipped" && c.kind.name != "journal"
	if isOneBlock && len(failed) > 6 {
		t.Error("one byte has damaged more than one block holds")
	}
	for name, text := range failed {
		isRelated := slices.ContainsFunc(c.kind.holds, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		if !isRelated || c.hasCopies || !strings.Contains(text, path.Base(c.file)) {
			t.Errorf("%s fails: %s", name, text)
		}
		if path.Ext(c.file) == ".blob" {
			eventually(t, func() error {
				return errorUnless(strings.Contains(explain(name), path.Base(c.file)), "pawl problems does not name "+name)
			})
		}
	}
}

// checkBackup makes a backup, and audits its restore. Only a damaged table or journal may prevent the backup, since the backup cannot list the keys in such a file.
func (c damageCase) checkBackup(t *testing.T, url string, office *scanOffice, failed map[string]string) {
	dir := t.TempDir()
	out, exit := command(t, "backup", dir+"/backup", "--app", "orders", "--engine", url)
	if c.hasCopies && exit != v1.ExitDone { // the backup has found the damage, and another host takes over
		comesToPrint(t, "RECORDS", "backup", dir+"/backup", "--app", "orders", "--engine", url)
	} else if exit != v1.ExitDone {
		t.Log(out)
		if !strings.Contains(out, path.Base(c.file)) {
			t.Errorf("the backup does not name %s", c.file)
		}
		if c.kind.name == "table" || c.kind.name == "journal" {
			return
		}
	} else if c.kind.name == "journal" && len(failed) > 0 { // the audit has repeated calls
		return
	} else if len(failed) > 0 {
		t.Errorf("the backup says nothing of its losses: %s", out)
	}
	prints(t, v1.ExitDone, "", "restore", dir+"/backup", "--to", "local:"+dir+"/data?durability=process")
	url, _ = (&oneHost{server{t: t}, directory{t, dir + "/data"}}).serve("")
	for name, text := range office.audit(t, url, explainer(t, url)) {
		if failed[name] == "" {
			t.Errorf("after the restore %s fails: %s", name, text)
		}
	}
}

// leaderIn returns the address of the leader in the output of pawl ps, or "".
func leaderIn(output string) string {
	var ps v1.Workers
	_ = json.Unmarshal([]byte(output), &ps) // an error has no leaders
	for _, k := range ps.Leaders {
		if k.Role == "keeper" {
			return k.Address
		}
	}
	return ""
}
