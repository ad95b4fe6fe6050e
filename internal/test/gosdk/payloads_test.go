package gosdk

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

const pageReader pawl.Workflow[[]int, string] = "reader"

func pageOf(size int) string { return strings.Repeat(fmt.Sprintf("%7d\n", size), size/8) }

// readPages has an action for each size, and sleeps for a size of 0. It returns all pages.
func readPages(ctx context.Context, sizes []int) (all string, err error) {
	for i := 0; i < len(sizes) && err == nil; i++ {
		var page string
		if sizes[i] == 0 {
			err = pawl.Sleep(ctx, "rest", time.Hour)
		} else {
			page, err = pawl.ActOn(ctx, "read", func(_ context.Context, size int) (string, error) { return pageOf(size), nil }, sizes[i])
		}
		all += page
	}
	return all, err
}

// The history has no third copy of a result, and still tells what the journal has told.
func TestHistoryShowsTheResultsOfActions(t *testing.T) {
	platform.NeedQuickFiles(t)
	for name, keep := range map[string]time.Duration{"from the store": 48 * time.Hour, "after a shorter Keep": 3 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				url, sizes := "socketless:"+t.TempDir()+"?durability=process&retain=0s&cycle=1MiB&checkpoint=64KiB&history=48h", []int{80, 2000, 40_000, 0, 3000}
				register := func(app *pawl.App) {
					pawl.RegisterWorkflow(app, pageReader, readPages, pawl.Keep(keep))
					pawl.RegisterWorkflow(app, aFlow, func(context.Context, int) (string, error) { return strings.Repeat("x", 60<<10), nil })
				}
				app, ctx := openAt(t, url, pawl.Config{}, register)
				run := pageReader.Start(ctx, "book", sizes)
				if all, err := run.Wait(ctx); all != pageOf(80)+pageOf(2000)+pageOf(40_000)+pageOf(3000) || err != nil {
					t.Fatalf("the run has read %d bytes: %v", len(all), err)
				}
				actions := func(app *pawl.App) (told []string) {
					for _, a := range getFrom[report.History](t, app.Console(anOperator), "actors/reader/book/story").Steps[0].Actions {
						told = append(told, fmt.Sprint(len(a.Value), "/", a.Size))
					}
					steps, err := pageReader.Steps(app.Context(t.Context()), "book")
					for _, s := range steps {
						told = append(told, fmt.Sprint(len(s.Value), "/", s.Size))
					}
					return append(told, fmt.Sprint(err))
				}
				const want = "[92/0 2252/0 0/45002 3377/0 92/0 2252/0 0/45002 0/0 3377/0 <nil>]"
				if got := fmt.Sprint(actions(app)); got != want {
					t.Fatalf("the journal tells %s, want %s", got, want)
				}
				for n := range 100 { // these push the run out of the journal
					aFlow.Start(ctx, fmt.Sprint(n), n).Wait(ctx)
					<-time.After(time.Second)
				}
				<-time.After(4 * time.Hour)
				app.Close()
				app, _ = openAt(t, url, pawl.Config{}, register)
				if moved := getFrom[report.Retention](t, app.Console(anOperator), "history").Invocations; moved == 0 {
					t.Fatal("the history is empty")
				}
				if got := fmt.Sprint(actions(app)); got != want {
					t.Errorf("the history tells %s, want %s", got, want)
				}
			})
		})
	}
}

// The steps of a run share a blob file with those of other runs.
func TestErasureReachesLargeResults(t *testing.T) {
	platform.NeedQuickFiles(t)
	synctest.Test(t, func(t *testing.T) {
		const scanner pawl.Workflow[pawl.None, pawl.None] = "scanner"
		dir, scans := t.TempDir(), map[string][]byte{}
		app, ctx := openAt(t, "socketless:"+dir+"?durability=process&retain=1m", pawl.Config{Codec: rawBytes{}}, func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scanner, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
				_, err := pawl.Act(ctx, "scan", func(ctx context.Context) ([]byte, error) { return scans[pawl.UniqueID(ctx)], nil })
				return pawl.None{}, err
			})
		})
		for id := range strings.FieldsSeq("first ann bo cy di ed flo") {
			scans[id] = make([]byte, 5000) // which no compression hides
			rand.Read(scans[id])
			if _, err := scanner.Start(ctx, id, pawl.None{}).Wait(ctx); err != nil {
				t.Fatal(err)
			}
		}
		for _, id := range []string{"first", "ann"} { // the first erasure makes the checkpoint that has ann
			if id == "ann" && !strings.Contains(filesWith(dir, scans[id]), ".blob") {
				t.Fatalf("before the erasure the result is only in %q", filesWith(dir, scans[id]))
			}
			filesBy, err := app.Admin().Erase(ctx, string(scanner), id)
			if err != nil {
				t.Fatal(err)
			}
			<-time.After(time.Until(filesBy)) //nolint:forbidigo // the time is virtual
		}
		if erased, kept := filesWith(dir, scans["ann"]), filesWith(dir, scans["bo"]); erased != "" || !strings.Contains(kept, ".blob") {
			t.Errorf("the erased result is in %q, and the kept result in %q", erased, kept)
		}
	})
}

// filesWith lists the files below a directory that have the middle of a value.
func filesWith(dir string, value []byte) (names string) {
	filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if b, _ := os.ReadFile(path); bytes.Contains(b, value[len(value)/2:][:32]) {
			names += path + " "
		}
		return nil
	})
	return names
}

// rawBytes is a codec for byte slices.
type rawBytes struct{}

func (rawBytes) ContentType() string           { return "application/octet-stream" }
func (rawBytes) Marshal(v any) ([]byte, error) { return bytes.Clone(v.([]byte)), nil }

func (rawBytes) Unmarshal(b []byte, v any) error {
	*v.(*[]byte) = bytes.Clone(b)
	return nil
}
