package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// fleet is the platform: it starts and ends replicas, balances the load, and learns of the leader's handovers from their logs.
type fleet struct {
	command []string
	log     *log.Logger
	started []*replica // only the goroutine that adds and ends replicas uses it

	mu        sync.Mutex
	serving   []*replica // the oldest first
	leader    *replica   // nil during a handover
	resigned  time.Time
	handovers []period
}

type replica struct {
	*spawn.Child
	name, address string
	silent        chan struct{}  // closed when its log has ended
	requests      sync.WaitGroup // that it has not answered
}

// add starts a replica, and returns when the replica takes requests.
func (f *fleet) add(ctx context.Context) (err error) {
	r := &replica{name: fmt.Sprint("replica-", len(f.started)+1), silent: make(chan struct{})}
	if r.Child, err = spawn.StartChild(exec.CommandContext(ctx, f.command[0], slices.Concat(f.command[1:], []string{"--name", r.name})...)); err != nil {
		return fmt.Errorf("start %s: %w", r.name, err)
	}
	f.started = append(f.started, r)
	ready := make(chan string, 1)
	go f.readLog(r, ready)
	select {
	case r.address = <-ready:
	case <-r.silent:
		return fmt.Errorf("start %s: %w", r.name, r.Wait())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.serving = append(f.serving, r)
	return nil
}

func (f *fleet) readLog(r *replica, ready chan<- string) {
	defer close(r.silent)
	for line := range r.Lines {
		f.log.Println(r.name, line)
		var entry struct {
			Time         time.Time
			Msg, Address string
		}
		_ = json.Unmarshal([]byte(line), &entry) // any other line is only logged
		switch {
		case entry.Msg == "ready":
			ready <- entry.Address
		case entry.Msg == "closes" || strings.Contains(entry.Msg, "hands the engine over"):
			f.resigns(r, entry.Time)
		case strings.HasPrefix(entry.Msg, "this process keeps the engine"):
			f.keeps(r, entry.Time)
		}
	}
}

func (f *fleet) resigns(r *replica, at time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.leader == r {
		f.leader, f.resigned = nil, at
	}
}

func (f *fleet) keeps(r *replica, at time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.resigned.IsZero() {
		f.handovers = append(f.handovers, period{f.resigned, at})
	}
	f.leader, f.resigned = r, time.Time{}
}

// leaderChanges returns the handovers: each lasts from the moment at which a leader resigns or closes until the next leader has opened the engine.
func (f *fleet) leaderChanges() []period {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.handovers)
}

// endOldest takes the oldest replica out of the balance, and ends it once it has answered its requests. It returns the time from SIGTERM to the exit.
func (f *fleet) endOldest() (time.Duration, error) {
	f.mu.Lock()
	r := f.serving[0]
	f.serving = f.serving[1:]
	f.mu.Unlock()
	r.requests.Wait()
	f.log.Println(r.name, "gets SIGTERM")
	began := time.Now()
	err := r.Signal(syscall.SIGTERM)
	if err == nil {
		<-r.silent
		err = r.Wait()
	}
	if err != nil {
		return 0, fmt.Errorf("end %s: %w", r.name, err)
	}
	f.log.Println(r.name, "has exited")
	return time.Since(began), nil
}

// pick returns the replica for the nth request, which the caller must pass to post.
func (f *fleet) pick(n int) *replica {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.serving[n%len(f.serving)]
	r.requests.Add(1)
	return r
}

func (f *fleet) kill() {
	for _, r := range f.started {
		_ = r.Signal(syscall.SIGKILL) // it may have exited
		<-r.silent
		r.Kill()
	}
}
