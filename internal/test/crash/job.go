package crash

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// role is the role of a child process with a job.
const role = "crash"

// Job is the job of one life of a child.
type Job struct {
	App        string // name of one of the program's applications
	Dir        string // directory of its data
	Durability string // "process", "disk" or "replicated"
	Tuning     string // more parameters for the engine, for example "checkpoint=1MiB"; may be empty
	Trace      string // the file into which its engine records a trace; "": off
	From       int    // all lower units were answered
	Standby    bool   // Life.Begin sets From later
	Units      int    // number of units
	Rate       int    // units per second; 0: as fast as Window allows
	Window     int    // maximum number of units in flight; 0: 64
	Variant    string // defined by the application
	Console    string // HOST:PORT at which the application serves the console, if it can; may be empty
	StopAt     string // a point at which the child stops and waits to be killed

	URL         string // of an engine on a shared system, with a parameter; it replaces Dir and Durability
	ActionsOnly bool   // see Options
}

// Engine returns the URL of the job's engine.
func (j Job) Engine() string {
	engine := cmp.Or(j.URL, "local:"+j.Dir+"?durability="+j.Durability)
	if j.Tuning != "" {
		engine += "&" + j.Tuning
	}
	if j.Trace != "" {
		engine += "&trace=" + url.QueryEscape(j.Trace)
	}
	return engine
}

// Options returns the options for the types that touch nothing outside.
func (j Job) Options() []pawl.TypeOption {
	if j.ActionsOnly {
		return []pawl.TypeOption{pawl.ActionsOnly()}
	}
	return nil
}

// App is an application that can run as a child: it opens its data, submits the units
// of the job (see [Job.Dispatch]), and returns when all are answered.
type App func(ctx context.Context, job Job, report *Reporter) error

// Main runs the child and exits, if this process was started as one. A program calls it
// first, with its applications by name; a test calls it in TestMain.
func Main(apps map[string]App) {
	spawn.Main(spawn.Roles{role: func(args []string) error { return runChild(apps, args[0]) }})
}

func runChild(apps map[string]App, text string) error {
	var job Job
	if err := json.Unmarshal([]byte(text), &job); err != nil {
		return fmt.Errorf("read job: %w", err)
	}
	app := apps[job.App]
	if app == nil {
		return fmt.Errorf("read job: no application %q in this program", job.App)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	report := &Reporter{w: os.Stdout, from: make(chan int, 1)}
	go report.obey(os.Stdin)
	if err := app(ctx, job, report); err != nil {
		return err
	}
	report.End()
	return nil
}

// obey reads the commands of the parent, and ends this process when the parent's end of
// standard input is closed, at the latest by its death. It runs until the process ends.
func (r *Reporter) obey(stdin io.Reader) {
	lines := bufio.NewScanner(stdin)
	for lines.Scan() {
		text, begin := strings.CutPrefix(lines.Text(), "from ")
		if unit, err := strconv.Atoi(text); begin && err == nil {
			r.from <- unit
		}
	}
	os.Exit(3)
}
