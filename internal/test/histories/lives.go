package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/histories/history"
)

// lives is the server: a sequence of processes, all but the last ended by kill -9.
type lives struct {
	job      crash.Job
	kills    int             // maximum number of kills
	due      <-chan struct{} // signals the times of kills
	rand     *rand.Rand      // used only by run
	recorder *history.Recorder

	killed, early int // early: number of kills while the process opened; read after run has returned

	mu   sync.Mutex
	last *life         // before the first: number 0
	born chan struct{} // closed when there is a newer life than last
}

// life is one process that is or was ready.
type life struct {
	number int
	door   *door
}

// after waits for a newer life than number.
func (l *lives) after(ctx context.Context, number int) (*life, error) {
	for {
		l.mu.Lock()
		last, born := l.last, l.born
		l.mu.Unlock()
		if last.number > number {
			return last, nil
		}
		select {
		case <-born:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// ready publishes a new process.
func (l *lives) ready(number int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last.door != nil {
		l.last.door.close()
	}
	l.last = &life{number: number, door: newDoor(filepath.Join(l.job.Dir, "pawl.sock"))}
	close(l.born)
	l.born = make(chan struct{})
}

// run starts one process after the other until ctx ends, which kills the last one.
func (l *lives) run(ctx context.Context) error {
	for number := 1; ctx.Err() == nil; number++ {
		if err := l.live(ctx, number); err != nil {
			return fmt.Errorf("life %d: %w", number, err)
		}
	}
	return nil
}

// live runs one process until it is killed. It returns an error if the process ends by
// itself, or the race detector has found a race in it.
func (l *lives) live(ctx context.Context, number int) error {
	process, err := crash.Start(context.WithoutCancel(ctx), l.job)
	if err != nil {
		return err
	}
	l.recorder.Event(fmt.Sprintf("started %d", number))
	killed, err := l.follow(ctx, number, process)
	for range process.Events { // Wait requires that they were read
	}
	ended := process.Wait()
	switch {
	case err != nil:
		return errors.Join(err, ended)
	case !killed:
		return errors.Join(errors.New("the process ended by itself"), ended)
	case ended != nil && strings.Contains(ended.Error(), "WARNING: DATA RACE"):
		return ended
	case errors.Is(context.Cause(ctx), errPatience):
		return ended // with the stacks of its goroutines
	}
	return nil
}

// follow waits for the time of the kill, and kills the process.
func (l *lives) follow(ctx context.Context, number int, process *crash.Life) (killed bool, err error) {
	fuse := l.earlyFuse()
	early := fuse != nil
	var due <-chan struct{}
	for {
		select {
		case e, ok := <-process.Events:
			if !ok {
				return false, nil
			}
			if e.Kind != "ready" {
				continue
			}
			l.ready(number)
			l.recorder.Event(fmt.Sprintf("ready %d", number))
			if due = l.due; early {
				fuse, early = nil, false
			}
		case <-due:
			due, fuse = nil, time.After(l.draw(5*time.Millisecond))
		case <-fuse:
			if l.killed++; early {
				l.early++
			}
			l.recorder.Event(fmt.Sprintf("killed %d", number))
			return true, process.Kill()
		case <-ctx.Done():
			if errors.Is(context.Cause(ctx), errPatience) {
				process.Dump(5 * time.Second)
				return true, nil
			}
			return true, process.Kill()
		}
	}
}

// earlyFuse decides whether a process is killed while it opens, and when.
func (l *lives) earlyFuse() <-chan time.Time {
	if l.killed == 0 || l.killed >= l.kills || l.rand.Float64() >= 0.15 {
		return nil
	}
	return time.After(l.draw(60 * time.Millisecond))
}

func (l *lives) draw(most time.Duration) time.Duration {
	return time.Duration(l.rand.Int64N(int64(most)))
}
