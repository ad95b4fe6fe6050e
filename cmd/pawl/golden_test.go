package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

var golden = flag.String("golden", "", "write the golden data of this release, such as v0.1.0")

// goldenFlags make a server keep keys and offers for as long as golden data last, and move a small backlog to disk.
var goldenFlags = []string{"--keys", century.String(), "--offers", century.String(), "--in-memory", "4"}

// TestGoldenData continues the work that each release has left in testdata/golden:
//
//	server/       the directory of a killed server, with one estate in a checkpoint and one behind it
//	hosts/        those of three killed hosts
//	backup/       a backup of the server
//	v1.txt        the routes, parameters and fields of /v1
func TestGoldenData(t *testing.T) {
	t.Parallel()
	rig.EachGolden(t, "testdata/golden", *golden, func(dir string) { writeGolden(t, dir) }, readGolden)
}

func readGolden(t *testing.T, dir string) {
	if blobFiles, _ := filepath.Glob(dir + "/server/state/*.blob"); hasLiners(t) && len(blobFiles) == 0 {
		t.Error("the checkpoint has no blob file")
	}
	prints(t, v1.ExitDone, "restored", "restore", dir+"/backup", "--move", "--to", "local:"+dir+"/restored")
	_, addr := goldenServer(t, dir+"/restored")
	inherit(t, "pawl://"+addr, "saved", "logged")
	_, addr = goldenServer(t, dir+"/server")
	inherit(t, "pawl://"+addr, "saved", "logged")
	if _, err := os.Stat(dir + "/server/state-unusable"); err == nil {
		t.Error("the checkpoint was put aside")
	}
	inherit(t, goldenHosts(t, dir).url(), "copied")
	if hasLiners(t) && !strings.Contains(t.Name(), "c8eb7493") {
		compareAPI(t, dir+"/v1.txt", addr)
	}
}

// removedRoute and removedFields are the parts of /v1 that release 0.10 has had, and 1.0 has removed. Schemas have no names,
// so each field comes with another field of its object.
const removedRoute = "/v1/format/raise"

var removedFields = map[string]string{"kind": "form", "host": "component", "attempt": "attempts", "pending": "in_flow", "failed": "in_flow", "examine": "new_key"}

var fieldFact = regexp.MustCompile(`^(.* properties )(\w+) type: \w+$`)

// compareAPI checks that a server still has all of /v1 that a file describes.
func compareAPI(t *testing.T, file, addr string) {
	b, err := os.ReadFile(file)
	succeeds(t, err)
	then, now := string(b), describeAPI(t, addr)
	for fact := range strings.SplitSeq(then, "\n") {
		if slices.Contains(now, fact) || strings.HasPrefix(fact, "paths "+removedRoute+" ") {
			continue
		}
		if m := fieldFact.FindStringSubmatch(fact); m == nil || !strings.Contains(then, m[1]+removedFields[m[2]]+" type: ") {
			t.Errorf("/v1 has lost %s", fact)
		}
	}
}

func writeGolden(t *testing.T, dir string) {
	server, addr := goldenServer(t, dir+"/server")
	bequeath(t, "pawl://"+addr, "saved")
	terminate(server)
	server, addr = goldenServer(t, dir+"/server")
	bequeath(t, "pawl://"+addr, "logged")
	prints(t, v1.ExitDone, "orders", "backup", dir+"/backup", "--engine", "pawl://"+addr)
	succeeds(t, os.WriteFile(dir+"/v1.txt", []byte(strings.Join(describeAPI(t, addr), "\n")), 0o600))
	server.Kill()
	h := goldenHosts(t, dir)
	bequeath(t, h.url(), "copied")
	for _, host := range h.hosts {
		host.Kill()
	}

	for _, data := range []string{dir + "/server", h.data(0), h.data(1), h.data(2)} {
		rig.RemoveLocks(t, data)
	}
}

func goldenServer(t *testing.T, data string) (p *rig.Process, addr string) {
	p = rig.Start(t, data, nil, "pawl", append([]string{"serve", "--app", "orders", "--data", data, "--listen", "127.0.0.1:0"}, goldenFlags...)...)
	return p, p.Line(" tcp=")
}

// terminate ends a server after a checkpoint.
func terminate(p *rig.Process) {
	p.Apply(system.Terminate)
	p.Wait()
}

func goldenHosts(t *testing.T, dir string) *trio {
	h := newTrio(t, "", goldenFlags...)
	h.dir = dir + "/hosts"
	h.start(0, 1, 2)
	h.leader(2)
	return h
}

// describeAPI returns the statements of openapi.json on which a client may rely.
func describeAPI(t *testing.T, addr string) (facts []string) {
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+addr+"/v1/openapi.json", nil)
	r.Close = true
	answer, err := owner.Client(nil).Do(r)
	succeeds(t, err)
	defer answer.Body.Close()
	var document any
	succeeds(t, json.NewDecoder(answer.Body).Decode(&document))
	var visit func(path, key string, v any)
	visit = func(path, key string, v any) {
		switch v := v.(type) {
		case map[string]any:
			if parameter, ok := v["name"].(string); ok {
				path += " " + parameter
			}
			for key, member := range v {
				visit(path+" "+key, key, member)
			}
		case []any:
			for _, item := range v {
				visit(path, key, item)
			}
		default:
			if slices.Contains([]string{"type", "$ref", "enum", "in", "operationId"}, key) {
				facts = append(facts, fmt.Sprint(path[1:], ": ", v))
			}
		}
	}
	visit("", "", document)
	slices.Sort(facts)
	return facts
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
