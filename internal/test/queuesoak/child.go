package queuesoak

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

const queueName = "soak"

// orders is what a child is told when it is started.
type orders struct {
	Self    replica.HostID
	Life    int
	Dir     string
	Listen  string // empty: any port of the loopback
	Peers   []replica.Peer
	Writers int
}

// Roles must be passed to spawn.Main by a program that calls Run.
var Roles = spawn.Roles{"host": func(args []string) error {
	a := &appender{}
	if err := json.Unmarshal([]byte(args[0]), &a.orders); err != nil {
		return fmt.Errorf("read orders: %w", err)
	}
	return a.run(os.Stdin)
}}

// appender is a host with appenders.
type appender struct {
	orders
	host    *replica.Host
	out     sync.Mutex // of standard output
	rest    context.CancelFunc
	writers sync.WaitGroup
}

func (a *appender) say(format string, args ...any) {
	a.out.Lock()
	defer a.out.Unlock()
	fmt.Fprintf(os.Stdout, format+"\n", args...)
}

func (a *appender) config() replica.Config {
	qc := replica.QueueConfig{
		Name: queueName, Dir: a.Dir,
		Queue:   queue.Config{CycleBytes: 256 << 10, Durability: queue.Process},
		Replica: core.Config{Master: 1, Acknowledge: true, Strategy: core.Majority()},
	}
	for _, p := range a.Peers {
		qc.Replica.Hosts = append(qc.Replica.Hosts, p.ID)
	}
	return replica.Config{
		Self: a.Self, Peers: a.Peers, Listen: cmp.Or(a.Listen, "127.0.0.1:0"), Secret: []byte("soak"), Cluster: "soak",
		HeartbeatInterval: 50 * time.Millisecond, HeartbeatTimeout: 500 * time.Millisecond,
		Queues: []replica.QueueConfig{qc},
		Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	}
}

func (a *appender) run(in io.Reader) error {
	host, err := replica.Open(a.config())
	if err != nil {
		return err
	}
	a.host = host
	a.say("up %s", host.Addr())
	ctx, cancel := context.WithCancel(context.Background())
	writing, rest := context.WithCancel(ctx)
	a.rest = rest
	for w := range a.Writers {
		a.writers.Go(func() { a.write(writing, w) })
	}
	var commands sync.WaitGroup
	lines := bufio.NewScanner(in)
	for lines.Scan() && lines.Text() != "stop" {
		line := lines.Text()
		commands.Go(func() { a.obey(ctx, line) })
	}
	cancel()
	err = host.Close()
	a.writers.Wait()
	commands.Wait()
	return err
}

// write appends whenever this host is the source.
func (a *appender) write(ctx context.Context, w int) {
	q := a.host.Queue(queueName)
	for k := 0; ctx.Err() == nil; k++ {
		err := q.WaitStats(ctx, func(s replica.Stats) bool { return s.Role == core.Source.String() && s.Locked == "" })
		if err != nil {
			return
		}
		text := fmt.Sprintf("%d.%d.%d.%d %s", a.Self, a.Life, w, k, strings.Repeat("x", k%100))
		if i, err := q.Append(ctx, []byte(text)); err == nil {
			a.say("ack %d %s", uint64(i), text)
		}
	}
}

// obey carries out a command of the parent.
func (a *appender) obey(ctx context.Context, line string) {
	q := a.host.Queue(queueName)
	verb, arg, _ := strings.Cut(line, " ")
	n, _ := strconv.ParseUint(arg, 10, 64)
	var err error
	switch verb {
	case "takeover":
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		_, err = q.TakeOver(ctx, false)
	case "rest":
		a.rest()
		a.writers.Wait()
		a.say("resting")
	case "switch":
		err = q.Switch(ctx, replica.HostID(n))
	case "await":
		err = q.WaitStats(ctx, func(s replica.Stats) bool { return s.Counted >= queue.Index(n) })
		if err == nil {
			a.say("have %d", n)
		}
	case "stats":
		var b []byte
		if b, err = json.Marshal(q.Stats()); err == nil {
			a.say("stats %s", b)
		}
	}
	if err != nil {
		a.say("error %s: %s", line, strings.ReplaceAll(err.Error(), "\n", "; "))
	}
}
