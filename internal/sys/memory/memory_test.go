package memory

import (
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"
)

const mib = 1 << 20

func TestBudgetFollowsTheLimits(t *testing.T) {
	for _, c := range []struct {
		Budget
		want string
	}{
		{Budget{}, "160 MiB for caches, without a limit"},
		{Budget{Engines: 8}, "160 MiB for caches, without a limit"},
		{Budget{Container: 256 * mib}, "42 MiB for caches and 10 MiB for open runs, in a container of 256 MiB"},
		{Budget{Container: 8192 * mib}, "160 MiB for caches and 341 MiB for open runs, in a container of 8192 MiB"},
		{Budget{Container: 32 * mib}, "10 MiB for caches and 1 MiB for open runs, in a container of 32 MiB"},
		{Budget{GoLimit: 240 * mib}, "80 MiB for caches and 20 MiB for open runs, under Go's limit of 240 MiB"},
		{Budget{Container: 256 * mib, GoLimit: 1024 * mib}, "42 MiB for caches and 10 MiB for open runs, in a container of 256 MiB"},
		{Budget{Container: 256 * mib, GoLimit: 192 * mib, IsAlone: true}, "64 MiB for caches and 48 MiB for open runs, under Go's limit of 192 MiB, in a container of 256 MiB"},
		{Budget{Container: 960 * mib}.WithNext(4), "40 MiB for caches and 10 MiB for open runs in each of 4 engines or shards, in a container of 960 MiB"},
		{Budget{Container: 960 * mib, Engines: 1}.WithNext(0), "80 MiB for caches and 20 MiB for open runs in each of 2 engines or shards, in a container of 960 MiB"},
	} {
		if got := c.String(); got != c.want {
			t.Errorf("%#v:\n got %s\nwant %s", c.Budget, got, c.want)
		}
	}
}

func TestEnginesShareTheBudget(t *testing.T) {
	defer Assume(960 * mib)()
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	defer Join()()
	leave := Join()
	if got := Current().Scale(96 * mib); got != 48*mib {
		t.Errorf("each of two engines gets %d MiB", got/mib)
	}
	leave()
	leave()
	if b := Current(); b.Scale(96*mib) != 96*mib || b.Engines != 1 {
		t.Errorf("after one engine has left: %#v", b)
	}
}

func TestLowerLimit(t *testing.T) {
	for _, c := range []struct{ cgroup, machine, want uint64 }{
		{0, 0, 0}, {0, 64 << 30, 0}, {0, 512 * mib, 512 * mib}, {256 * mib, 0, 256 * mib}, {256 * mib, 64 << 30, 256 * mib}, {8 << 30, 4 << 30, 4 << 30},
	} {
		if got := lowerLimit(c.cgroup, c.machine); got != int64(c.want) {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestLimitInABareFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "memory.limit_in_bytes")
	if got := limitIn(file); got != 0 {
		t.Errorf("no file gives %d", got)
	}
	for text, want := range map[string]uint64{"536870912\n": 512 * mib, "9223372036854771712\n": 0, "": 0, "max\n": 0} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := limitIn(file); got != want {
			t.Errorf("%q gives %d", text, got)
		}
	}
}

func TestGuard(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	defer Assume(256 * mib)()
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	wantLimit := func(when string, want int64) {
		t.Helper()
		if got := debug.SetMemoryLimit(-1); got != want {
			t.Errorf("%s, Go's limit is %d", when, got)
		}
	}
	first, second := Guard(), Guard()
	first()
	first()
	if wantLimit("with one guard left", 200*mib-1); Current().Heap() != 128*mib {
		t.Errorf("the guard has changed the budget: %v", Current())
	}
	second()
	wantLimit("without a guard", math.MaxInt64)

	t.Setenv("GOMEMLIMIT", "off")
	lift := Guard()
	wantLimit("with GOMEMLIMIT=off", math.MaxInt64)
	lift()

	t.Setenv("GOMEMLIMIT", "")
	lift = Guard()
	debug.SetMemoryLimit(100 * mib)
	lift()
	defer Guard()()
	wantLimit("after the application has set its own", 100*mib)
}

func TestLimitGo(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	for _, c := range []struct {
		container   int64
		neighbour   Neighbour
		hasOwnLimit bool
		want        int64
	}{
		{512 * mib, Nobody, false, 384 * mib},
		{512 * mib, Application, false, 256 * mib},
		{512 * mib, Nobody, true, 0},
		{0, Application, false, 0},
	} {
		forget := Assume(c.container)
		restore := LimitGo(c.neighbour, c.hasOwnLimit)
		if b := Current(); b.GoLimit != c.want || b.IsAlone != (c.neighbour == Nobody) {
			t.Errorf("%+v: got %#v", c, b)
		}
		restore()
		if forget(); Current().GoLimit != 0 || Current().IsAlone {
			t.Errorf("%+v: not restored", c)
		}
	}
}
