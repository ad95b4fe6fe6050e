package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// RecoveryOptions are the options of Recovery. Zero fields have the default.
type RecoveryOptions struct {
	Pawl     string        // path of the command pawl; required
	Dir      string        // directory for the data; default: the system's temporary directory
	Rounds   int           // each figure is the median of these; default 5
	Failures int           // number of failures of each kind per round; default 3
	Duration time.Duration // duration of a round with joins and leaves; default 2 s
	// Heartbeat is the server's --heartbeat-timeout. Default 3 s.
	Heartbeat time.Duration
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

// Recovery measures the effect of failures on callers: the time from kill -9 or SIGSTOP
// of the pair that runs a method until another pair answers the call; and the same for
// the server. It also measures calls while other workers join and leave. The longest
// time of all rounds is shown with the medians.
func Recovery(ctx context.Context, o RecoveryOptions) (*rounds.Report, error) {
	if o.Pawl == "" {
		return nil, errors.New("bench recovery: RecoveryOptions.Pawl is missing")
	}
	o.Rounds, o.Failures, o.Duration = cmp.Or(o.Rounds, 5), cmp.Or(o.Failures, 3), cmp.Or(o.Duration, 2*time.Second)
	o.Heartbeat = cmp.Or(o.Heartbeat, 3*time.Second)
	r, err := o.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("bench recovery: %w", err)
	}
	return r, nil
}

func (o *RecoveryOptions) run(ctx context.Context) (*rounds.Report, error) {
	dir, err := os.MkdirTemp(o.Dir, "pawl")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	c := &cluster{site: site{pawl: o.Pawl, dir: dir, durability: measure.Process, heartbeat: o.Heartbeat}}
	defer c.close()
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	return rounds.Run(ctx, "failures of components", []rounds.Job{
		{Name: "work moved", Sides: []rounds.Side{
			o.failures("runtime killed", func(p *member) error { return system.Kill(p.PID()) }, c),
			o.failures("application killed", func(p *member) error { return system.Kill(p.app.PID) }, c),
			o.failures(fmt.Sprintf("pair stopped (%v)", o.Heartbeat), (*member).stop, c),
		}},
		{Name: "server killed", Sides: []rounds.Side{failure("and started again", o.Failures, c.restart)}},
		visits("pawl:"+escape(c.data()), func(ctx context.Context) (rounds.Figure, error) { return o.calls(ctx, c) }),
	}, o.Rounds, o.Progress)
}

// failures measures failures of the pair that runs a method.
func (o *RecoveryOptions) failures(name string, fail func(*member) error, c *cluster) rounds.Side {
	return failure(name, o.Failures, func(ctx context.Context) (time.Duration, error) { return c.fail(ctx, fail) })
}

// failure returns a side that causes a failure n times in each round, and reports the times that cause returns.
func failure(name string, n int, cause func(context.Context) (time.Duration, error)) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) {
		h := measure.NewHistogram()
		for range n {
			took, err := cause(ctx)
			if err != nil {
				return rounds.Figure{}, err
			}
			_ = h.RecordValue(int64(min(took, time.Minute))) // the limit of the histogram
		}
		return rounds.Figure{Ops: h.TotalCount(), P50: measure.Micros(h, 50), Max: measure.Micros(h, 100)}, nil
	}}
}

// calls measures calls to the actors of the pairs, through the server.
func (o *RecoveryOptions) calls(ctx context.Context, c *cluster) (rounds.Figure, error) {
	load := measure.Load{Clients: visitedClients, Duration: o.Duration}
	res, err := load.Run(ctx, func(client, n int) error {
		_, err := c.through.call(ctx, client, "echo", int64(n))
		return err
	})
	if err != nil {
		return rounds.Figure{}, err
	}
	return rounds.Of(res), nil
}

// cluster is a server and two pairs.
type cluster struct {
	site
	server  *spawn.Process
	members [2]*member
	through *target // calls through the server
	actors  int     // number of actors used so far
}

// member is a pair of a runtime and its application.
type member struct {
	*spawn.Process
	app spawn.App
}

// stop suspends both processes of the pair.
func (m *member) stop() error {
	return errors.Join(system.Pause(m.PID()), system.Pause(m.app.PID))
}

// end ends both processes of the pair, suspended or not.
func (m *member) end() {
	_ = system.Kill(m.app.PID)
	m.Kill()
	<-m.Silent()
}

func (c *cluster) data() string { return filepath.Join(c.dir, "served") }

func (c *cluster) open(ctx context.Context) (err error) {
	if c.server, err = c.serve(ctx, c.data()); err != nil {
		return err
	}
	for i := range c.members {
		if err := c.join(ctx, i); err != nil {
			return err
		}
	}
	socket := filepath.Join(c.data(), "pawl.sock")
	c.through = newTarget("http://pawl/v1/actors/Counter/%d/call/%s")
	c.through.client.Transport = &http.Transport{
		MaxIdleConnsPerHost: maxClients,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			var d net.Dialer
			return d.DialContext(ctx, "unix", socket)
		},
	}
	return nil
}

// join starts a pair.
func (c *cluster) join(ctx context.Context, i int) error {
	p, app, err := c.pair(ctx, "pawl:"+escape(c.data()))
	if err == nil {
		c.members[i] = &member{p, app}
	}
	return err
}

// fail lets the pair fail that runs a method, and measures the time until the other
// pair answers the call.
func (c *cluster) fail(ctx context.Context, fail func(*member) error) (time.Duration, error) {
	c.actors++
	actor := 1000 + c.actors // a new actor, which is not placed yet
	pid, err := c.through.call(ctx, actor, "pid", 0)
	if err != nil {
		return 0, err
	}
	victim := 0
	if c.members[1].app.PID == int(pid) {
		victim = 1
	}
	m := c.members[victim]
	type answer struct {
		pid int64
		err error
	}
	answered := make(chan answer, 1)
	go func() {
		pid, err := c.through.call(ctx, actor, "hold", pid)
		answered <- answer{pid, err}
	}()
	if err := m.holds(ctx); err != nil {
		return 0, err
	}
	begun := time.Now()
	if err := fail(m); err != nil {
		return 0, err
	}
	a := <-answered
	took := time.Since(begun)
	if a.err == nil && a.pid == pid {
		a.err = errors.New("the call was answered by the pair that failed")
	}
	m.end()
	return took, errors.Join(a.err, c.join(ctx, victim))
}

// holds returns when the application runs the method that blocks until its process
// ends.
func (m *member) holds(ctx context.Context) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, m.app.URL()+"/held", nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// restart kills the server, starts it again, and the pairs that ended with it, and
// measures the time until an actor answers.
func (c *cluster) restart(ctx context.Context) (time.Duration, error) {
	begun := time.Now()
	c.server.Kill()
	var err error
	if c.server, err = c.serve(ctx, c.data()); err != nil {
		return 0, err
	}
	answered := make(chan error, 1)
	go func() {
		_, err := c.through.call(ctx, 0, "echo", 0)
		answered <- err
	}()
	for {
		select {
		case err := <-answered:
			took := time.Since(begun)
			return took, errors.Join(err, c.heal(ctx))
		case <-c.members[0].Done():
			err = c.join(ctx, 0)
		case <-c.members[1].Done():
			err = c.join(ctx, 1)
		}
		if err != nil {
			return 0, err
		}
	}
}

// heal replaces each pair that does not answer.
func (c *cluster) heal(ctx context.Context) error {
	for i, m := range c.members {
		if _, err := newTarget(runtimePath(m.app)).call(ctx, 0, "echo", 0); err == nil {
			continue
		}
		m.end()
		if err := c.join(ctx, i); err != nil {
			return err
		}
	}
	return nil
}
