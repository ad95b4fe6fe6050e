package gosdk

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

const signer pawl.Workflow[[]byte, []byte] = "signer"

// damagedRuns has the runs ann and bo, each with a scan in a blob file. A run returns its scan and the signatures of a day.
type damagedRuns struct {
	*testing.T
	dir   string
	scans map[string][]byte
	acts  int
	app   *pawl.App
	ctx   context.Context
}

func newDamagedRuns(t *testing.T) *damagedRuns {
	d := &damagedRuns{T: t, dir: t.TempDir(), scans: map[string][]byte{}}
	d.open()
	for _, id := range []string{"ann", "bo"} {
		d.scans[id] = make([]byte, 20<<10)
		rand.Read(d.scans[id])
		d.must(signer.Start(d.ctx, id, []byte(id)).Err())
	}
	<-time.After(time.Hour)
	return d
}

func (d *damagedRuns) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

func (d *damagedRuns) open() {
	d.app, d.ctx = openAt(d, "socketless:"+d.dir+"?durability=process&retain=0s&history=0", pawl.Config{Codec: rawBytes{}}, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, signer, func(ctx context.Context, id []byte) ([]byte, error) {
			all, err := pawl.Act(ctx, "scan", func(context.Context) ([]byte, error) { d.acts++; return d.scans[string(id)], nil })
			for err == nil {
				var signature []byte
				signature, err = pawl.Receive[[]byte](ctx, "signed", pawl.Within(2*time.Hour))
				all = append(slices.Clip(all), signature...)
			}
			return all, nil
		}, pawl.Keep(3*time.Hour))
	})
}

// flip restarts the engine with one bit flipped in each copy of a scan in a blob file. A second call undoes that.
func (d *damagedRuns) flip(id string) {
	d.must(d.app.Close())
	files, _ := filepath.Glob(d.dir + "/state/*.blob")
	flipped := 0
	for _, name := range files {
		b, err := os.ReadFile(name)
		d.must(err)
		for rest, marker := b, d.scans[id][100:132]; bytes.Contains(rest, marker); flipped++ {
			rest = rest[bytes.Index(rest, marker)+len(marker):]
			rest[0] ^= 1
		}
		d.must(os.WriteFile(name, b, 0o600))
	}
	if flipped == 0 {
		d.Fatal("no blob file has the scan")
	}
	d.open()
}

func (d *damagedRuns) faults() string {
	synctest.Wait()
	return fmt.Sprint(getFrom[report.Problems](d.T, d.app.Console(anOperator), "problems").Faults)
}

// The time for the signatures ends during the damage. They have come in time, so they count, each once and in their order.
func TestPostponedEventsArriveAfterARepair(t *testing.T) {
	platform.NeedQuickFiles(t)
	synctest.Test(t, func(t *testing.T) {
		d := newDamagedRuns(t)
		d.flip("ann")
		for _, signature := range []string{"a", "b", "a", "c"} {
			for _, id := range []string{"ann", "bo"} {
				d.must(pawl.Offer(d.ctx, signer.Ref(id), "signed", []byte(signature), pawl.Key(signature)))
			}
		}
		signed := func(id string) {
			if all, err := signer.Start(d.ctx, id, []byte(id)).Wait(d.ctx); string(all) != string(d.scans[id])+"abc" || d.acts != 2 {
				t.Errorf("%s has the signatures %q, after %d scans: %v", id, all[min(len(all), 20<<10):], d.acts, err)
			}
		}
		signed("bo")
		if faults := d.faults(); !strings.Contains(faults, "the record of the open run signer/ann") || !strings.Contains(faults, "work_postponed") || strings.Contains(faults, "signer/bo") {
			t.Errorf("the faults are %s", faults)
		}
		d.flip("ann")
		signed("ann")
		if faults := d.faults(); faults != "[]" {
			t.Errorf("after the repair the faults are %s", faults)
		}
	})
}

func TestTheFaultForAnEndedRunEndsWithThatRun(t *testing.T) {
	platform.NeedQuickFiles(t)
	for name, end := range map[string]func(*damagedRuns){
		"Keep":  func(*damagedRuns) { <-time.After(3 * time.Hour) },
		"purge": func(d *damagedRuns) { d.must(d.app.Admin().Purge(d.ctx, "signer", "ann")) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := newDamagedRuns(t)
				<-time.After(2 * time.Hour)
				d.flip("ann")
				if _, err := signer.Start(d.ctx, "ann", []byte("ann")).Wait(d.ctx); err == nil || !strings.Contains(d.faults(), "the result of signer/ann") || d.acts != 2 {
					t.Errorf("after %d scans a start says %v, and the faults are %s", d.acts, err, d.faults())
				}
				if listed := getFrom[report.Workflows](t, d.app.Console(anOperator), "workflows"); len(listed.Items) == 0 {
					t.Error("no workflow is listed")
				}
				end(d)
				<-time.After(2 * time.Minute)
				if faults := d.faults(); faults != "[]" {
					t.Errorf("the faults are %s", faults)
				}
				if d.must(signer.Start(d.ctx, "ann", []byte("ann")).Err()); d.faults() != "[]" || d.acts != 3 {
					t.Errorf("the id is not free: there were %d scans", d.acts)
				}
			})
		})
	}
}
