package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// role is the role of a child process with a job.
const role = "bench"

// Roles must be passed to spawn.Main by a program that runs these benchmarks.
func Roles() spawn.Roles {
	roles := messages.Roles(meshSystems())
	roles[role] = doJob
	return roles
}

// job is the job of a child.
type job struct {
	Do         string        `json:"do"`  // see doJob
	Dir        string        `json:"dir"` // tail: directory of the queue, or empty for the standard input; workers: URL of the engine
	Durability string        `json:"durability,omitempty"`
	Calls      []int         `json:"calls,omitempty"`  // size: read memory after these numbers of calls, which must increase
	Actors     int           `json:"actors,omitempty"` // size: or after one call to each of this number of actors
	Live       int           `json:"live,omitempty"`   // size: number of these that stay live; 0: all
	Keys       int           `json:"keys,omitempty"`   // serve: number of counters
	Settle     time.Duration `json:"settle,omitempty"` // size: pause before memory is read
}

// line is a line that a child prints.
type line struct {
	Memory   *Memory `json:"memory,omitempty"`
	Answered int     `json:"answered,omitempty"` // serve: number of calls answered so far
	Value    int64   `json:"value,omitempty"`    // serve: the first answer
	Done     int     `json:"done,omitempty"`     // size: number of calls so far
	Error    string  `json:"error,omitempty"`
	// tail: ready, and then the result.
	Ready bool           `json:"ready,omitempty"`
	Seen  *rounds.Figure `json:"seen,omitempty"`
}

// Memory is the memory of a process.
type Memory struct {
	RSS        float64 `json:"rss_mib"`
	Anonymous  float64 `json:"anonymous_mib"` // part of RSS; the rest are pages of mapped files
	Heap       float64 `json:"heap_mib"`      // heap in use by Go
	Live       float64 `json:"live_mib"`      // part of Heap left after the last collection
	Goroutines int     `json:"goroutines"`
}

// doJob runs a child until it has completed its job, or gets a signal to end.
func doJob(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var j job
	if err := json.Unmarshal([]byte(args[0]), &j); err != nil {
		return fmt.Errorf("read job: %w", err)
	}
	say := func(l line) {
		b, _ := json.Marshal(l) //nolint:errchkjson // our own struct
		fmt.Fprintf(os.Stdout, "%s\n", b)
	}
	var err error
	switch j.Do {
	case "size":
		err = j.size(ctx, say)
	case "serve":
		err = j.serve(ctx, say)
	case "tail":
		err = j.tail(ctx, say)
	case "application":
		err = serveApplication()
	case "host", "holder", "candidate":
		err = j.worker(ctx)
	case "responder":
		err = j.respond(ctx)
	default:
		err = fmt.Errorf("no job %q", j.Do)
	}
	if err != nil {
		say(line{Error: err.Error()})
	}
	return err
}

// process is a running child.
type process struct{ *spawn.Child }

// arguments returns the arguments with which a program that has these Roles does the
// job.
func (j job) arguments() []string { return spawn.Arguments(role, j.String()) }

func (j job) String() string {
	b, _ := json.Marshal(j) //nolint:errchkjson // our own struct
	return string(b)
}

func (j job) start(ctx context.Context) (process, error) {
	p, err := spawn.StartChild(spawn.Command(ctx, role, j.String()))
	return process{p}, err
}

// next reads a line; ok is false at the end of the output.
func (p process) next() (l line, ok bool, err error) {
	text, ok := p.Next()
	if !ok {
		return l, false, nil
	}
	if err := json.Unmarshal([]byte(text), &l); err != nil {
		return l, false, fmt.Errorf("read child: %w: %s", err, text)
	}
	if l.Error != "" {
		return l, false, fmt.Errorf("child: %s", l.Error)
	}
	return l, true, nil
}

// memory returns the current memory of this process.
func memory() *Memory {
	var ms runtime.MemStats
	runtime.ReadMemStats(&ms)
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	m := &Memory{Heap: mib(int64(ms.HeapInuse)), Live: mib(int64(live[0].Value.Uint64())), Goroutines: runtime.NumGoroutine()}
	b, err := os.ReadFile("/proc/self/status")
	if err != nil { // not Linux: use the memory that Go has requested
		m.RSS, m.Anonymous = mib(int64(ms.Sys)), mib(int64(ms.Sys))
		return m
	}
	for text := range strings.Lines(string(b)) {
		f := strings.Fields(text)
		if len(f) < 2 {
			continue
		}
		kib, _ := strconv.ParseInt(f[1], 10, 64)
		switch f[0] {
		case "VmRSS:":
			m.RSS = mib(kib << 10)
		case "RssAnon:":
			m.Anonymous = mib(kib << 10)
		}
	}
	return m
}

func mib(bytes int64) float64 { return float64(bytes*10>>20) / 10 }
