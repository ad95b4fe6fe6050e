//go:build systems

package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// A run's page is in a blob file of each host, and a drawer's sheet in a table. Both have been in the journal and in the history. One
// standby is away during the erasure, and the other is killed behind it.
func TestErasureReachesTheFilesOfAllHosts(t *testing.T) {
	t.Parallel()
	h, office := newTrio(t, ""), &scanOffice{keep: time.Hour, scans: map[string]int{}}
	start := func(i int) {
		h.hosts[i] = rig.Start(t, h.addrs[i], nil, "pawl", "serve", "--app", "orders", "--hosts", strings.Join(h.addrs, ","), "--host", h.addrs[i],
			"--engine", "local:"+h.data(i)+"?cycle=256KiB&checkpoint=256KiB&retain=2s")
	}
	for i := range 3 {
		start(i)
	}
	leader := h.leader(2)
	away, killed := (leader+1)%3, (leader+2)%3
	app, ctx := office.open(t, h.url())
	put := func(id string, sheet []byte) {
		_, err := pawl.Call(ctx, pawl.Actor[*Drawer](id), (*Drawer).Put, sheet)
		succeeds(t, err)
	}
	for _, id := range []string{"ann", "bo"} {
		_, err := keptScan.Start(ctx, id, id).Wait(ctx)
		succeeds(t, err)
		put(id, sheetOf(id))
	}
	where := func(host int, value []byte) (kinds []string, _ error) {
		files, err := filesWith(h.data(host), string(value[700:732]))
		for _, name := range files {
			kinds = append(kinds, filepath.Ext(name))
		}
		return kinds, err
	}
	onEachHost := func(value []byte, holds func(kinds []string) bool) error {
		for host := range 3 {
			if kinds, err := where(host, value); err != nil || !holds(kinds) {
				return errors.Join(err, fmt.Errorf("host %d has the value in files of the kinds %q; the keeper is %d, and %d was away", host, kinds, leader, away))
			}
		}
		return nil
	}
	in := func(kind string) func([]string) bool {
		return func(kinds []string) bool { return slices.Contains(kinds, kind) }
	}
	eventually(t, func() error {
		put("spare", noise("spare", 20<<10))
		return errors.Join(onEachHost(pageOf("kept/ann"), in(".blob")), onEachHost(sheetOf("ann"), in(".sst")), onEachHost(sheetOf("ann"), in(".zst")))
	})
	put("ann", sheetOf("ann")) // the last cycle has the sheet too, and no further work ends that cycle

	h.stop(away)
	for _, typ := range []string{string(keptScan), "Drawer"} {
		filesBy, err := app.Admin().Erase(ctx, typ, "ann")
		if succeeds(t, err); filesBy.IsZero() {
			t.Error("the erasure states no time")
		}
	}
	start(away)
	h.leader(2)
	h.hosts[killed].Kill()
	start(killed)
	isGone := func(kinds []string) bool { return kinds == nil }
	eventually(t, func() error {
		return errors.Join(onEachHost(pageOf("kept/ann"), isGone), onEachHost(resultOf("kept/ann"), isGone), onEachHost(sheetOf("ann"), isGone))
	})
	succeeds(t, errors.Join(onEachHost(pageOf("kept/bo"), in(".blob")), onEachHost(sheetOf("bo"), in(".sst"))))
}
