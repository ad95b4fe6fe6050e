package spawn

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
)

// Child is a running child. One goroutine at a time reads its lines, and none while
// another calls Wait or Kill; the other methods may be called concurrently.
type Child struct {
	In io.WriteCloser // its standard input, which ends with this process at the latest

	cmd  *exec.Cmd
	out  *bufio.Reader
	wait func() error
}

// StartChild starts a command. It writes its errors to those of this process, unless the command
// says otherwise. The caller must end the process, with Kill or Wait.
func StartChild(cmd *exec.Cmd) (*Child, error) {
	if cmd.Stderr == nil {
		cmd.Stderr = os.Stderr
	}
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start child: %w", err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("start child: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start child: %w", err)
	}
	p := &Child{In: in, cmd: cmd, out: bufio.NewReader(out)}
	p.wait = sync.OnceValue(func() error {
		_, _ = io.Copy(io.Discard, p.out) // or the process could wait for a reader
		return cmd.Wait()
	})
	return p, nil
}

// Next waits for the next whole line. It returns false when the process has ended.
func (p *Child) Next() (line string, ok bool) {
	line, err := p.out.ReadString('\n')
	return strings.TrimSuffix(line, "\n"), err == nil
}

// Lines yields the lines of the process until it has ended.
func (p *Child) Lines(yield func(string) bool) {
	for line, ok := p.Next(); ok && yield(line); line, ok = p.Next() {
	}
}

// PID is the number of the process.
func (p *Child) PID() int { return p.cmd.Process.Pid }

// Signal sends the process a signal. After os.Kill, the lines that it wrote before can
// still be read.
func (p *Child) Signal(s os.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("signal child %d: %w", p.PID(), err)
	}
	return nil
}

// Wait discards the lines that are left, and returns when the process has ended: nil if it
// ended well. It may be called again.
func (p *Child) Wait() error { return p.wait() }

// Kill ends the process as kill -9 does, if it has not ended, and waits for that.
func (p *Child) Kill() {
	_ = p.cmd.Process.Kill() // it may have ended
	_ = p.wait()             // "signal: killed"
}
