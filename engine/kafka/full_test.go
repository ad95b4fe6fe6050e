//go:build systems

package kafka_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// Results below 16 KiB are in the tables of the store. A Keep above two minutes outlasts the checkpoint that waits.
var (
	documentBytes = flag.Int("document", 32<<10, "the size of a result in TestAFullRedisFreesWhatHasExpired")
	documentKeep  = flag.Duration("keep", 10*time.Second, "the Keep of its runs")
)

var document = pawl.Workflow[int, []byte]("document")

// archive is an application whose runs return random bytes.
type archive struct {
	*pawl.App
	t    *testing.T
	runs int
}

func openArchive(t *testing.T, url string, keep time.Duration) *archive {
	app, err := pawl.Open(t.Context(), url+"&checkpoint=512KiB&checkpoint_every=1s", pawl.Config{App: "test", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.RegisterWorkflow(app, document, func(_ context.Context, size int) ([]byte, error) {
		content := make([]byte, size)
		rand.Read(content)
		return content, nil
	}, pawl.Keep(keep))
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &archive{App: app, t: t}
}

// add completes runs whose results have some bytes in all.
func (a *archive) add(bytes int) {
	const atOnce = 16
	for range bytes / *documentBytes / atOnce {
		var running sync.WaitGroup
		for range atOnce {
			a.runs++
			id := fmt.Sprint(a.runs)
			running.Go(func() {
				if _, err := document.Start(a.Context(a.t.Context()), id, *documentBytes).Wait(a.t.Context()); err != nil {
					a.t.Error(err)
				}
			})
		}
		running.Wait()
	}
}

func usedMemory(t *testing.T, r *servers.Redis) int {
	n, _ := strconv.Atoi(regexp.MustCompile(`used_memory:(\d+)`).FindStringSubmatch(command(t, r, "INFO", "memory"))[1])
	return n
}

func TestAFullRedisFreesWhatHasExpired(t *testing.T) {
	t.Parallel()
	const most = 12 << 20
	r := rig.Redis(t, "--maxmemory", fmt.Sprint(most))
	url := fake(t) + "?single=yes&redis=" + r.URL()
	a := openArchive(t, url, *documentKeep)
	for !strings.Contains(command(t, r, "INFO", "errorstats"), "errorstat_OOM") {
		if a.add(1 << 20); a.runs**documentBytes > 20*most {
			t.Fatal("Redis has rejected no write")
		}
	}
	a.add(most)
	for began := time.Now(); usedMemory(t, r) > most/2; time.Sleep(100 * time.Millisecond) { // Redis has no event for its size
		if time.Since(began) > *documentKeep+rig.Patience {
			t.Fatalf("all runs have expired, and Redis uses %d bytes", usedMemory(t, r))
		}
	}
	t.Log(regexp.MustCompile(`used_memory_peak:\d+`).FindString(command(t, r, "INFO", "memory")))
	leadertest.AwaitFaults(t, a.App)
	a.Close()
	openArchive(t, url, time.Hour)
}

func TestAFullRedisIsAFaultWhileAllIsServed(t *testing.T) {
	t.Parallel()
	const most = 6 << 20
	r := rig.Redis(t, "--maxmemory", fmt.Sprint(most))
	url := fake(t) + "?single=yes&redis=" + r.URL()
	a := openArchive(t, url, time.Hour)
	leadertest.AwaitFaults(t, a.App)
	a.add(2 * most)
	if text := leadertest.AwaitFaults(t, a.App, "state_full"); !strings.Contains(text, "raise maxmemory") {
		t.Errorf("the fault is %s", text)
	}
	a.add(most)
	if used := usedMemory(t, r); used > most+3<<20 { // Redis accepts the write that crosses its limit
		t.Errorf("nothing has expired, and Redis uses %d of %d bytes", used, most)
	}
	command(t, r, "CONFIG", "SET", "maxmemory", "0")
	leadertest.AwaitFaults(t, a.App)
	a.Close()
	next := openArchive(t, url, time.Hour)
	if content, err := document.Attach(next.Context(t.Context()), fmt.Sprint(a.runs)).Wait(t.Context()); len(content) != *documentBytes {
		t.Errorf("the next keeper has %d bytes of the last result: %v", len(content), err)
	}
}

func TestTheLeaderChecksTheSettingsAgain(t *testing.T) {
	t.Parallel()
	r := rig.Redis(t)
	sys := leadertest.System(t, fake(t)+"?single=yes&redis="+r.URL())
	command(t, r, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
	unsafe := ""
	for _, f := range sys.(leader.Rechecked).Recheck(t.Context()) {
		if f.Level == engine.Unsafe {
			unsafe += f.Check
		}
	}
	if unsafe != "eviction" {
		t.Errorf("the unsafe settings are %q", unsafe)
	}
}

func TestALargeValueThatRedisCannotHoldIsRefused(t *testing.T) {
	t.Parallel()
	const most = 12 << 20
	r := rig.Redis(t, "--maxmemory", fmt.Sprint(most))
	a := openArchive(t, fake(t)+"?single=yes&redis="+r.URL(), time.Hour)
	ctx, photo := a.Context(t.Context()), make([]byte, 2*most)
	rand.Read(photo)
	err := pawl.Workflow[[]byte, int]("photo").Start(ctx, "1", photo).Err()
	if !errors.Is(err, pawl.ErrUnavailable) || !strings.Contains(err.Error(), "no room") {
		t.Fatalf("the start gives %v", err)
	}
	if _, err := document.Start(ctx, "small", 100).Wait(ctx); err != nil || strings.Contains(command(t, r, "INFO", "errorstats"), "errorstat_OOM") {
		t.Errorf("the value has filled Redis, and other work gives %v", err)
	}
}
