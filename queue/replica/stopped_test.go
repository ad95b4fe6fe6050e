package replica_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"host 1": beHostOne})
	os.Exit(m.Run())
}

// beHostOne is a source that appends as fast as it can, and tells what has come of it,
// until it is refused. It ends with its standard input. Its argument is the directory of the queue.
func beHostOne(args []string) error {
	cfg := replica.Config{
		Self: 1, Peers: []replica.Peer{{ID: 1}, {ID: 2}, {ID: 3}}, Secret: []byte("tell nobody"), Cluster: "test", Listen: "127.0.0.1:0",
		Logger: slog.New(slog.DiscardHandler),
		Queues: []replica.QueueConfig{{Name: qname, Dir: args[0], Queue: queue.Config{CycleBytes: 64 << 10}, Replica: core.Config{
			Hosts: []replica.HostID{1, 2, 3}, Master: 1, Acknowledge: true, Strategy: core.Majority(),
		}}},
	}
	fast(&cfg)
	host, err := replica.Open(cfg)
	if err != nil {
		return err
	}
	say("at", host.Addr())
	q := host.Queue(qname)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	if _, err := q.Tenure(ctx); err != nil {
		return errors.Join(err, host.Close())
	}
	for i := 0; ; i++ {
		text := fmt.Sprintf("child %d", i)
		if _, err := q.Append(ctx, []byte(text)); err != nil {
			say("refused", err)
			break
		}
		say(text)
	}
	<-ctx.Done()
	return host.Close()
}

func say(words ...any) { fmt.Fprintln(os.Stdout, words...) } // the parent reads it

// A source whose process is stopped, and wakes when another host has long taken over, can
// append nothing: its appends are rejected, and it follows.
func TestStoppedSourceWakes(t *testing.T) {
	c := newCluster(t, 3, fast)
	p := rig.Again(t, "host 1", c.queueDir(1))
	address := strings.TrimPrefix(p.Line(), "at ")
	for _, from := range []replica.HostID{2, 3} {
		c.proxies[[2]replica.HostID{from, 1}].SetTarget(address)
	}
	c.open(2, 3)
	var lines []string
	for range 50 {
		lines = append(lines, p.Line())
	}
	if err := system.Pause(p.PID()); err != nil {
		t.Fatal(err)
	}
	if _, err := c.queue(2).TakeOver(c.ctx(), false); err != nil {
		t.Fatal(err)
	}
	c.append(2, "after")
	if err := system.Resume(p.PID()); err != nil {
		t.Fatal(err)
	}
	for line := p.Line(); !strings.HasPrefix(line, "refused"); line = p.Line() {
		lines = append(lines, line)
	}
	last := c.append(2, "end")
	c.awaitCopying(2, 1)
	ms := c.same(last)
	times, over := map[string]int{}, false
	for _, m := range ms {
		times[m.text]++
		over = over || m.text == "after"
		if over && strings.HasPrefix(m.text, "child") {
			t.Errorf("the source that was stopped has appended %q after the take-over", m.text)
		}
	}
	for _, line := range lines {
		if strings.HasPrefix(line, "child") && times[line] != 1 {
			t.Errorf("%s was acknowledged, and is there %d times", line, times[line])
		}
	}
	_ = p.In.Close()
	if err := p.Wait(); err != nil {
		t.Errorf("the process: %v", err)
	}
}
