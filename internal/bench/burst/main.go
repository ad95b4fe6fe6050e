// Command burst starts thousands of runs at once on a distant PostgreSQL, in turns with an earlier commit of Pawl, which it builds
// from the history of the checkout. Each turn has a new process and new data. The arguments, if there are any, are builds of
// internal/bench/burst/sender to compare instead.
//
//	go run ./internal/bench/burst
//	go run ./internal/bench/burst --starts 3000 --round-trip 250ms --timeout 10s
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/distance"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

type options struct {
	commit                  string
	starts, actions, rounds int
	roundTrip, timeout      time.Duration
}

// side is a build of the sender, with the values of each of its figures, one for each round.
type side struct {
	name, program string
	figures       map[string][]float64
}

func main() {
	var o options
	flag.StringVar(&o.commit, "commit", "e06e65ad", "commit to compare with")
	flag.IntVar(&o.starts, "starts", 8000, "number of starts")
	flag.IntVar(&o.actions, "actions", 1, "number of actions of a run")
	flag.IntVar(&o.rounds, "rounds", 5, "number of rounds, in which the builds take turns; the result is the median")
	flag.DurationVar(&o.roundTrip, "round-trip", 40*time.Millisecond, "time to PostgreSQL and back")
	flag.DurationVar(&o.timeout, "timeout", time.Minute, "time-out of a start")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx, flag.Args())
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "burst:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context, programs []string) error {
	if o.starts < 1 || o.rounds < 1 {
		return errors.New("--starts and --rounds must be positive numbers")
	}
	dir, err := os.MkdirTemp("", "pawl-burst-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	sides, err := o.sides(ctx, programs, dir)
	if err != nil {
		return err
	}
	if err := o.measure(ctx, sides); err != nil {
		return err
	}
	for _, s := range sides {
		fmt.Printf("%-10s all acknowledged %s, all ended %s, a start of another workflow %s, at most %.0f failed\n",
			s.name, s.seconds("acknowledged"), s.seconds("ended"), s.seconds("other"), slices.Max(s.figures["failed"]))
	}
	return nil
}

// sides returns a side for each program. Without programs, it builds the two sides in dir.
func (o *options) sides(ctx context.Context, programs []string, dir string) (sides []*side, _ error) {
	for _, program := range programs {
		sides = append(sides, &side{filepath.Base(program), program, map[string][]float64{}})
	}
	if sides != nil {
		return sides, nil
	}
	const sender = "./internal/bench/burst/sender"
	earlier, err := spawn.BuildReleased(ctx, o.commit, sender, dir)
	if err != nil {
		return nil, err
	}
	present, err := spawn.Build(ctx, dir, sender)
	return []*side{{"pawl", present, map[string][]float64{}}, {o.commit, earlier, map[string][]float64{}}}, err
}

// measure runs all rounds.
func (o *options) measure(ctx context.Context, sides []*side) error {
	var proxy sync.WaitGroup
	defer proxy.Wait()
	p, err := servers.StartPostgres(ctx, "")
	if err != nil {
		return err
	}
	defer p.Close()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	proxy.Go(func() { distance.Serve(ctx, l, p.Addr(), o.roundTrip/2) })
	server := strings.Replace(p.URL(), p.Addr(), l.Addr().String(), 1)
	for turn := range o.rounds * len(sides) {
		s := sides[turn%len(sides)]
		if err := o.takeTurn(ctx, s, fmt.Sprint(server, "?schema=burst", turn)); err != nil {
			return fmt.Errorf("run %s: %w", s.name, err)
		}
	}
	return nil
}

func (o *options) takeTurn(ctx context.Context, s *side, engine string) error {
	cmd := exec.CommandContext(ctx, s.program, "--engine", engine, "--starts", fmt.Sprint(o.starts), "--actions", fmt.Sprint(o.actions), "--timeout", o.timeout.String())
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return err
	}
	var figures map[string]float64
	err = json.Unmarshal(out, &figures)
	for name, value := range figures {
		s.figures[name] = append(s.figures[name], value)
	}
	return err
}

// seconds returns the median and the range of a figure.
func (s *side) seconds(figure string) string {
	all := slices.Sorted(slices.Values(s.figures[figure]))
	return fmt.Sprintf("%.2f s (%.2f–%.2f)", all[len(all)/2], all[0], all[len(all)-1])
}
