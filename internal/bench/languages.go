package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/peer"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// LanguagesOptions are the options of Languages. All but Dir, Alone, Postgres and Progress are required.
type LanguagesOptions struct {
	Pawl         string        // path of the command pawl
	Dir          string        // directory for the data; default: the system's temporary directory
	Rounds       int           // each figure is the median of these
	Duration     time.Duration // of a round of one side
	Languages    []string      // "node", "python", "java"
	Durabilities []string
	Alone        bool // leave out KAR's clients, Restate and DBOS, and their download
	Postgres     bool // measure JobOrder from Python on PostgreSQL, instead of Languages and Durabilities
	Progress     func(what string, done float64, ops int64)
}

// Languages measures applications that call their own durable counters, with 1 and with 64
// clients that have a counter each: on the packages for TypeScript, Python and Java, on KAR's clients
// behind pawl run, and on Restate, which always flushes. Node also runs JobOrder. It runs in a checkout, whose directory
// internal/bench/languages has the programs. The lone call is also compared with the same call from Go behind pawl serve.
func Languages(ctx context.Context, o LanguagesOptions) (*rounds.Report, error) {
	root, err := spawn.Root()
	if err != nil {
		return nil, fmt.Errorf("bench languages runs in a checkout of Pawl: %w", err)
	}
	var parts []func() (*rounds.Report, error)
	if o.Postgres {
		for _, style := range []string{"async", "plain"} {
			parts = append(parts, func() (*rounds.Report, error) { return o.ordersOnPostgres(ctx, root, style) })
		}
	} else {
		for _, language := range o.Languages {
			for _, durability := range o.Durabilities {
				parts = append(parts, func() (*rounds.Report, error) { return o.compare(ctx, root, language, durability) })
			}
		}
	}
	all := &rounds.Report{}
	for _, part := range parts {
		r, err := part()
		if err != nil {
			return nil, fmt.Errorf("bench languages: %w", err)
		}
		all.Add("", r)
	}
	return all, nil
}

// languageClients holds the numbers of clients of the jobs. The first is the lone client.
var languageClients = []int{1, 64}

// warmUps holds the number of rounds that are not measured. A JVM compiles for its first seconds.
var warmUps = map[string]int{"node": 1, "python": 1, "java": 10}

// contender is a program of internal/bench/languages.
type contender struct {
	name         string
	env, command []string
}

func (o *LanguagesOptions) compare(ctx context.Context, root, language, durability string) (*rounds.Report, error) {
	dir, err := os.MkdirTemp(o.Dir, "pawl")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	contenders, err := o.contenders(ctx, root, dir, language, durability)
	if err != nil {
		return nil, err
	}
	jobs, orders := make([]rounds.Job, len(languageClients)), make([]rounds.Job, len(languageClients))
	for _, c := range contenders {
		own := []string{counter.JobCounter}
		if language == "node" && c.name != karClient && c.name != oneCommit {
			own = append(own, counter.JobOrder)
		}
		p, err := o.start(ctx, c, language, own...)
		if err != nil {
			return nil, err
		}
		defer p.KillGroup()
		for i, n := range languageClients {
			jobs[i].Name = fmt.Sprintf("%s, %s, clients %d", language, durability, n)
			jobs[i].Sides = append(jobs[i].Sides, o.side(c.name, p, n, counter.JobCounter))
			if slices.Contains(own, counter.JobOrder) {
				orders[i].Name = jobs[i].Name + ", order"
				orders[i].Sides = append(orders[i].Sides, o.side(c.name, p, n, counter.JobOrder))
			}
		}
	}
	served, err := counter.StartServed(ctx, o.Pawl, dir, durability)
	if err != nil {
		return nil, err
	}
	defer served.Close()
	jobs[0].Sides = append(jobs[0].Sides, rounds.Side{Name: "Go, pawl serve", Do: func(ctx context.Context) (rounds.Figure, error) {
		return served.Calls(ctx, o.Duration, 1, 1)
	}})
	if orders[0].Sides != nil {
		jobs = append(jobs, orders...)
	}
	return rounds.Run(ctx, "an application calls its own actors", jobs, o.Rounds, o.Progress)
}

// start starts a program, and warms it up with each job that it is to run.
func (o *LanguagesOptions) start(ctx context.Context, c contender, language string, jobs ...string) (*spawn.Process, error) {
	p, err := spawn.Start(c.name, c.env, c.command[0], c.command[1:]...)
	if err != nil {
		return nil, err
	}
	for _, job := range slices.Repeat(jobs, warmUps[language]) {
		if _, err := o.round(ctx, p, slices.Max(languageClients), job); err != nil {
			p.KillGroup()
			return nil, err
		}
	}
	return p, nil
}

func (o *LanguagesOptions) side(name string, p *spawn.Process, clients int, job string) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) { return o.round(ctx, p, clients, job) }}
}

// These contenders in Node run only the counter.
const (
	karClient = "kar-sdk, pawl run" // has no actions
	oneCommit = "pawl, one commit"  // the option is one of actors
)

// contenders installs the programs of a language, and returns them with ours first.
func (o *LanguagesOptions) contenders(ctx context.Context, root, dir, language, durability string) ([]contender, error) {
	file := func(name string) string { return filepath.Join(root, "internal", "bench", "languages", name) }
	engine := func(name string) string {
		return "local:" + escape(filepath.Join(dir, name)) + "?durability=" + durability
	}
	ours := func(name string, command ...string) contender {
		return contender{name, []string{"PAWL_BIN=" + o.Pawl, "PAWL_ENGINE=" + engine(name), spawn.PythonPath(root)}, command}
	}
	if language == "java" {
		path, err := spawn.Java(ctx, file(""))
		return []contender{ours("pawl", "java", "-cp", path, "WithPawl")}, err
	}
	sidecar := []string{o.Pawl, "run", "--app", "bench", "--actors", "Counter", "--idle-after", "24h", "--engine", engine("kar"), "--"}
	if language == "python" {
		all := []contender{ours("pawl async", "python3", file("with_pawl.py")), ours("pawl plain", "python3", file("with_pawl.py"), "plain")}
		if o.Alone {
			return all, nil
		}
		packages, err := spawn.PIP(ctx, filepath.Join(root, "internal/server/sidecar/conformance/python"))
		return append(all, contender{"kar, pawl run", []string{"PYTHONPATH=" + packages}, append(sidecar, "python3", file("with_kar.py"))}), err
	}
	all := []contender{ours("pawl", "node", file("with_pawl.mjs"))}
	if durability == measure.Disk {
		all = append(all, ours(oneCommit, "node", file("with_pawl.mjs"), "actions-only"))
	}
	if !o.Alone {
		if err := spawn.NPM(ctx, file("")); err != nil {
			return nil, err
		}
		all = append(all, contender{karClient, nil, append(sidecar, "node", file("with_kar.mjs"))})
	}
	if !o.Alone && durability == measure.Disk {
		if command, err := peer.WithoutNetwork(ctx, "node", file("with_restate.mjs"), filepath.Join(dir, "restate")); err != nil {
			slog.Warn("Restate is left out, since its server would look for updates on the internet", "error", err)
		} else {
			all = append(all, contender{"Restate", []string{"RESTATE_LOGGING=ERROR"}, command})
		}
	}
	_, err := spawn.TypeScript(ctx, file(""))
	return all, err
}

// round has a program make calls for the time of one round.
func (o *LanguagesOptions) round(ctx context.Context, p *spawn.Process, clients int, job string) (f rounds.Figure, err error) {
	app, err := p.Ready(ctx)
	if err != nil {
		return f, err
	}
	network, address := "tcp", fmt.Sprint("127.0.0.1:", app.Port)
	if app.Socket != "" {
		network, address = "unix", app.Socket
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err == nil {
		defer conn.Close()
		defer context.AfterFunc(ctx, p.KillGroup)()
		if job == counter.JobOrder {
			fmt.Fprintln(conn, clients, o.Duration.Seconds(), job)
		} else {
			fmt.Fprintln(conn, clients, o.Duration.Seconds())
		}
		err = json.NewDecoder(conn).Decode(&f)
	}
	if err != nil {
		return f, fmt.Errorf("%w; the program has printed:\n%s", err, p.Output())
	}
	return f, nil
}
