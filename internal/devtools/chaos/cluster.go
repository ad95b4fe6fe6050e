package chaos

import (
	"context"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// cluster is the processes of a plan. One goroutine calls its methods.
type cluster struct {
	members []*member
	watch   *watch
	log     *log.Logger
	ctx     context.Context // of the run
	fail    func(error)     // ends it
	readers sync.WaitGroup
}

// member is a process of the plan, through all its lives.
type member struct {
	Process
	node   string
	life   *spawn.Process // nil: it does not run
	mayEnd *atomic.Bool   // of that life: it was killed, or was stopped and may find itself fenced
}

func (c *cluster) of(nodes []string) []*member {
	return slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return !slices.Contains(nodes, m.node) })
}

// start starts the processes that do not run.
func (c *cluster) start() error {
	for _, m := range c.members {
		if m.life != nil && (!m.mayEnd.Load() || system.Alive(m.life.PID())) {
			continue
		}
		c.kill([]*member{m}) // its children
		p, err := spawn.Start(m.Name, m.Env, m.Run[0], m.Run[1:]...)
		if err != nil {
			return err
		}
		mayEnd := new(atomic.Bool)
		m.life, m.mayEnd = p, mayEnd
		c.readers.Go(func() {
			var last []string
			for line := range p.Lines(c.ctx) {
				c.watch.hear(m.node, line)
				c.log.Printf("%-12s %s", m.Name, line)
				last = append(last[max(0, len(last)-9):], line)
			}
			if code := p.ExitCode(); !mayEnd.Load() {
				c.fail(fmt.Errorf("%s has ended by itself, with code %d:\n%s", m.Name, code, strings.Join(last, "\n")))
			}
		})
	}
	return nil
}

// restore starts the processes that do not run, and waits until all are ready.
func (c *cluster) restore(ctx context.Context) error {
	if err := c.start(); err != nil {
		return err
	}
	for _, m := range c.members {
		if m.Ready == "" {
			continue
		}
		if _, err := m.life.Line(ctx, m.Ready); err != nil {
			return err
		}
	}
	return nil
}

// kill kills processes with their children, all before it waits for the first.
func (c *cluster) kill(members []*member) {
	members = slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return m.life == nil })
	for _, m := range members {
		m.mayEnd.Store(true)
	}
	for _, m := range members {
		m.life.Group().Kill()
	}
	for _, m := range members {
		<-m.life.Done()
		m.life = nil
	}
}

// pause stops or wakes processes with their children.
func (c *cluster) pause(members []*member, stop bool) error {
	for _, m := range members {
		m.mayEnd.Store(true)
		if err := m.life.Group().Pause(stop); err != nil && system.Alive(m.life.PID()) {
			return fmt.Errorf("stop or wake %s: %w", m.Name, err)
		}
	}
	return nil
}

// close kills all processes, and waits for the end of their output.
func (c *cluster) close() {
	c.kill(c.members)
	c.fail(context.Canceled) // a process that has left its group may keep the output open
	c.readers.Wait()
}
