//go:build systems

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// operated is the application orders at the URL of an engine.
type operated struct {
	t   *testing.T
	url string
}

func (o operated) args(line string) []string {
	return append(strings.Fields(line), "--app", "orders", "--engine", o.url)
}

func (o operated) do(line string) {
	o.t.Helper()
	prints(o.t, v1.ExitDone, "", o.args(line)...)
}

// hasActs waits until the trail has exactly these acts of the system's user, the oldest first.
func (o operated) hasActs(want ...string) {
	o.t.Helper()
	eventually(o.t, func() error {
		out, _ := command(o.t, o.args("audit -o json")...)
		var acts []audit.Act
		if err := json.NewDecoder(strings.NewReader(out[max(0, strings.Index(out, "[")):])).Decode(&acts); err != nil { // warnings may surround it
			return fmt.Errorf("%w: %s", err, out)
		}
		var got []string
		for _, a := range slices.Backward(acts) {
			if a.Status == audit.Done && !a.Verified && strings.Contains(a.Person, "@") {
				got = append(got, strings.TrimSpace(a.Action+" "+a.Summary()))
			}
		}
		if len(got) != len(acts) || !slices.Equal(got, want) {
			return fmt.Errorf("want the acts %q:\n%s", want, out)
		}
		return nil
	})
}

// The trail outlasts its leader on each shared engine, and moves with a backup from one log into shards, and on into more.
func TestTrailOnSharedEngines(t *testing.T) {
	t.Parallel()
	postgres := rig.Postgres(t, "", "max_connections=300").URL()
	var acts []string
	saved := ""
	for i, url := range []string{
		"kafka://" + rig.Kafka(t, 1).Brokers() + "?single=yes&redis=" + rig.Redis(t).URL(),
		postgres + "?schema=two&shards=2", postgres + "?schema=four&shards=4",
	} {
		o := operated{t, url}
		if saved != "" {
			prints(t, v1.ExitDone, "restored", "restore", saved, "--to", url)
			acts = append(acts, "restore")
		}
		first, _ := serveWith(t, "--engine", url+"&audit=400d")
		serveWith(t, "--engine", url)
		o.do(fmt.Sprint("limits pause --anyway before", i))
		first.Kill()
		o.hasActs(append(acts, "set-limit")...)
		o.do(fmt.Sprint("limits reset before", i))
		acts, saved = append(acts, "set-limit", "reset-limit"), t.TempDir()
		o.hasActs(acts...)
		o.do("backup " + saved)
	}
}

// An act needs no shard but its own, and the trail has it while the first shard is away.
func TestTrailWithoutItsFirstShard(t *testing.T) {
	t.Parallel()
	first, second := rig.Postgres(t, ""), rig.Postgres(t, "")
	server, url := serveWith(t, "--engine", first.URL()+"?shards=2&lease=2s&host.1="+second.Addr())
	defer server.Kill()
	o, id := operated{t, "http" + strings.TrimPrefix(url, "pawl")}, audit.Actor(1, 2).ID
	o.do("offer Till/" + id + " first 1")
	first.Kill()
	o.do("offer Till/" + id + " second 1")
	o.hasActs("offer Till/" + id)
	succeeds(t, first.Start(t.Context()))
	o.hasActs("offer Till/"+id, "offer Till/"+id)
}

func TestTrailOnThreeHosts(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	h.start(0, 1, 2)
	o, leader := operated{t, h.url()}, h.leader(2)
	o.do("limits pause bank --anyway")
	h.hosts[leader].Kill()
	h.hosts[leader].Wait()
	h.leader(1)
	prints(t, v1.ExitDone, "The old data is in", "hosts", "replace", "--data", h.data(leader)) // the others have its records, so it does not ask
	h.start(leader)
	o.hasActs("set-limit", "replace-host")
}

// serveWith starts a server, and returns it with its URL.
func serveWith(t *testing.T, flags ...string) (*rig.Process, string) {
	p := rig.Start(t, "server", nil, "pawl", append([]string{"serve", "--app", "orders", "--listen", "127.0.0.1:0"}, flags...)...)
	return p, "pawl://" + p.Line("/ui/ tcp=")
}
