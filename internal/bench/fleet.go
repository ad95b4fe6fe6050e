package bench

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// fleet holds the processes on an engine that any process can take over. The leader and the candidate that follows
// it host no actors, so that every call crosses the network four times.
type fleet struct {
	site
	engine                  string // URL without the parameter leader
	leader, candidate, host *spawn.Process
	web                     *target   // the host, without Pawl
	app                     *pawl.App // the client, in this process
}

// url returns the URL for a process with a value of the parameter leader.
func (f *fleet) url(role string) string {
	if strings.Contains(f.engine, "?") {
		return f.engine + "&keeper=" + role
	}
	return f.engine + "?keeper=" + role
}

func (f *fleet) open(ctx context.Context) (err error) {
	for range 2 {
		if err := f.nextCandidate(ctx); err != nil {
			return err
		}
	}
	var host spawn.App
	if f.host, host, err = f.child(ctx, job{Do: "host", Dir: f.url("no")}); err != nil {
		return err
	}
	f.web = newTarget(host.URL())
	if f.app, err = counter.Join(ctx, f.url("no")); err != nil {
		return err
	}
	return counter.Each(ctx, sleepers, func(i int) error {
		_, err := pawl.Call(f.app.Context(ctx), sleeper(i), (*Sleeper).Keep, message)
		return err
	})
}

// nextCandidate starts a candidate, after the previous one has become the leader.
func (f *fleet) nextCandidate(ctx context.Context) (err error) {
	f.leader = f.candidate
	f.candidate, _, err = f.child(ctx, job{Do: "candidate", Dir: f.url("prefer")})
	return err
}

func (f *fleet) close() {
	if f.app != nil {
		_ = f.app.Close() // the engine is deleted next
	}
	for _, p := range f.processes {
		p.Kill()
	}
}

func (f *fleet) caller() *counter.Caller {
	return &counter.Caller{App: f.app, Parts: map[string]int{"host": f.host.PID(), "keeper": f.leader.PID(), "candidate": f.candidate.PID()}}
}

// direct exchanges the message with the host over HTTP.
func (f *fleet) direct(ctx context.Context) error {
	b, err := f.web.post(ctx, f.web.path, strconv.AppendUint(nil, message, 10))
	if err != nil {
		return err
	}
	return echoed(strconv.ParseUint(string(b), 10, 64))
}

// killWorker returns the time from the kill of a worker that runs a method until another one has answered
// the call.
func (f *fleet) killWorker(ctx context.Context) (time.Duration, error) {
	ctx = f.app.Context(ctx)
	victim, _, err := f.child(ctx, job{Do: "holder", Dir: f.url("no")})
	if err != nil {
		return 0, err
	}
	answer := pawl.Go(ctx, pawl.Actor[*Holder]("held"), (*Holder).Hold, victim.PID())
	if _, err := victim.Line(ctx, holding); err != nil {
		return 0, err
	}
	heir, _, err := f.child(ctx, job{Do: "holder", Dir: f.url("no")})
	if err != nil {
		return 0, err
	}
	defer heir.Stop()
	begun := time.Now()
	victim.Kill()
	_, err = answer.Wait(ctx)
	return time.Since(begun), err
}

// outage ends the leader of a number of live actors while a client calls without pause, and returns the longest
// time without an answer. Each call must count once.
func (f *fleet) outage(ctx context.Context, live int, end func()) (longest time.Duration, err error) {
	ctx = f.app.Context(ctx)
	ref := pawl.Actor[*counter.Counter]("outage")
	want, err := pawl.Call(ctx, ref, (*counter.Counter).Add, counter.Add{})
	if err = errors.Join(err, populate(ctx, live)); err != nil {
		return 0, err
	}
	var ended atomic.Bool
	go func() { // returns with the leader's process, which close kills at the latest
		end()
		ended.Store(true)
	}()
	for last := false; !last; want++ {
		last = ended.Load() // then only the next leader can answer
		begun := time.Now()
		if _, err := pawl.Call(ctx, ref, (*counter.Counter).Add, counter.Add{Amount: 1}); err != nil {
			return 0, err
		}
		longest = max(longest, time.Since(begun))
	}
	return longest, errors.Join(counter.Check(ctx, ref, want), f.nextCandidate(ctx))
}

// populate brings a number of actors with state into the memory of the host, unless they are still there.
func populate(ctx context.Context, n int) error {
	touch := func(i int) (wasLive bool, err error) {
		return pawl.Call(ctx, pawl.Actor[*Probe](fmt.Sprint(i)), (*Probe).Touch, pawl.None{})
	}
	if live, err := touch(0); live || err != nil {
		return err
	}
	return counter.Each(ctx, n, func(i int) error {
		_, err := touch(i)
		return err
	})
}
