package messages

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// open starts the second process of a system, if it has one, and the system in this
// process.
func (s System) open(ctx context.Context) (*Client, error) {
	if s.Serve == nil {
		c, err := s.Open(ctx, "")
		if err == nil {
			c.cpu = func() time.Duration { return 0 }
		}
		return c, err
	}
	p, err := s.start(ctx)
	if err != nil {
		return nil, err
	}
	c, err := s.Open(ctx, p.addr)
	if err != nil {
		p.Kill()
		return nil, err
	}
	c.cpu = p.cpu
	here := c.Close
	c.Close = func() { here(); p.Kill() }
	return c, nil
}

// serve runs the second process. It prints its address, and then its processor time for
// each line that it reads; it ends with its input.
func (s System) serve(in io.Reader, out io.Writer) error {
	server, err := s.Serve()
	if err != nil {
		return fmt.Errorf("serve %s: %w", s.Name, err)
	}
	defer server.Close()
	fmt.Fprintln(out, server.Addr)
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		fmt.Fprintln(out, system.CPU())
	}
	return lines.Err()
}

// process is the second process.
type process struct {
	*spawn.Child
	addr string

	mu   sync.Mutex
	last time.Duration
}

func (s System) start(ctx context.Context) (*process, error) {
	p, err := spawn.StartChild(spawn.Command(ctx, s.role()))
	if err != nil {
		return nil, err
	}
	addr, ok := p.Next()
	if !ok {
		p.Kill()
		return nil, errors.New("the other process has not printed its address")
	}
	return &process{Child: p, addr: addr}, nil
}

// cpu returns the processor time so far.
func (p *process) cpu() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, err := io.WriteString(p.In, "\n"); err == nil {
		line, _ := p.Next()
		if d, err := time.ParseDuration(line); err == nil {
			p.last = d
		}
	}
	return p.last // if the process has ended, the next message to it fails
}
