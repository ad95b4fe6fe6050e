package main

import (
	"bufio"
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica/config"
)

const configName = "hosts.yaml"

//go:embed hosts.yaml
var configText string

// acknowledgement is a number that a host has printed.
type acknowledgement struct {
	host   string
	number int
}

// demo is the processes of the hosts, in one working directory.
type demo struct {
	program, dir string
	total        int
	processes    map[string]*os.Process
	acknowledged chan acknowledgement
	running      sync.WaitGroup
	ctx          context.Context // its end ends all hosts
	fail         context.CancelCauseFunc
}

func demonstrate(ctx context.Context, program string, total int, out io.Writer) error {
	if total < 100 {
		return errors.New("--messages must be at least 100")
	}
	dir, err := os.MkdirTemp("", "replicated")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	file, err := writeConfig(dir)
	if err != nil {
		return err
	}
	d := &demo{program: program, dir: dir, total: total, processes: map[string]*os.Process{}, acknowledged: make(chan acknowledgement)}
	d.ctx, d.fail = context.WithCancelCause(ctx)
	defer d.running.Wait()
	defer d.fail(nil)
	if err := errors.Join(d.start("one"), d.start("two"), d.start("three")); err != nil {
		return err
	}
	fmt.Fprintln(out, "three hosts have started; a message is acknowledged when two of them hold it")
	if err := d.killAndFollow(out); err != nil {
		return err
	}
	for _, host := range file.Hosts {
		if err := d.check(file.Dir(file.Queues[0], host.ID)); err != nil {
			return fmt.Errorf("FAILED: host %s: %w", host.Name, err)
		}
	}
	fmt.Fprintf(out, "PASSED: all three hosts hold the messages 1 to %d, in order, none lost and none twice\n", total)
	return nil
}

// killAndFollow kills the source after half of the messages, and returns when the last one is acknowledged.
func (d *demo) killAndFollow(out io.Writer) error {
	var killed, source string
	var killedAt time.Time
	for highest := 0; highest < d.total; {
		var a acknowledgement
		select {
		case a = <-d.acknowledged:
		case <-d.ctx.Done():
			return context.Cause(d.ctx)
		}
		if a.host == killed && source == "" { // printed before its death
			highest = max(highest, a.number)
			continue
		}
		if a.number <= highest {
			return fmt.Errorf("FAILED: host %s has appended message %d, which was acknowledged before", a.host, a.number)
		}
		switch highest = a.number; {
		case killed == "" && highest >= d.total/2:
			killed, killedAt = a.host, time.Now()
			fmt.Fprintf(out, "%d messages are acknowledged: kill -9 of the master, host %s\n", highest, killed)
			if err := d.processes[killed].Kill(); err != nil {
				return err
			}
		case killed != "" && source == "":
			source = a.host
			fmt.Fprintf(out, "host %s has taken over after %.1f s, and continues with message %d\n", source, time.Since(killedAt).Seconds(), highest)
			fmt.Fprintf(out, "host %s starts again, and catches up as a sink\n", killed)
			if err := d.start(killed); err != nil {
				return err
			}
		}
	}
	if source == "" {
		return errors.New("the master had finished before it was killed: use more --messages")
	}
	return nil
}

// start runs a host, and passes on the numbers that it prints.
func (d *demo) start(host string) error {
	cmd := exec.CommandContext(d.ctx, d.program, "--host", host, "--messages", strconv.Itoa(d.total))
	cmd.Dir, cmd.Stderr = d.dir, os.Stderr
	_, inErr := cmd.StdinPipe() // the host ends with this process, which holds the other end
	printed, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		return err
	}
	d.processes[host] = cmd.Process
	d.running.Go(func() {
		for lines := bufio.NewScanner(printed); lines.Scan(); {
			number, _ := strconv.Atoi(lines.Text()) // anything else is 0, and fails the check
			select {
			case d.acknowledged <- acknowledgement{host, number}:
			case <-d.ctx.Done():
			}
		}
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() == 1 {
			d.fail(fmt.Errorf("host %s: %w", host, err))
		}
	})
	return nil
}

// check reads the copy of a running host, as any other process can. The reader waits for messages that do not count there yet.
func (d *demo) check(dir string) error {
	q, err := queue.OpenReadOnly(dir, queue.Config{})
	if err != nil {
		return err
	}
	defer q.Close()
	tailer := q.NewTailer(0)
	defer tailer.Close()
	for want := 1; want <= d.total; want++ {
		if _, message, err := tailer.Next(d.ctx); err != nil || string(message) != strconv.Itoa(want) {
			return errors.Join(fmt.Errorf("message %d is %q", want, message), err)
		}
	}
	return nil
}

// writeConfig writes the configuration with free ports and absolute paths, and a secret.
func writeConfig(dir string) (*config.File, error) {
	text := strings.ReplaceAll(configText, "data/", filepath.ToSlash(dir)+"/data/")
	for strings.Contains(text, "PORT") {
		listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		text = strings.Replace(text, "127.0.0.1:PORT", listener.Addr().String(), 1)
	}
	path := filepath.Join(dir, configName)
	if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.WriteFile(filepath.Join(dir, "secret"), []byte(rand.Text()+rand.Text()), 0o600)); err != nil {
		return nil, err
	}
	return config.Load(path)
}
