package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/queue/replica/config"
)

// RunFile runs the services of a configuration file until ctx ends; then it returns nil. Call it once on each host. A service runs on the
// host that is the source of its output, or of its first replicated input if it has no output, and moves with that source. If that
// queue is not replicated, each host runs the service on its own queue.
//
//	services:
//	  billing: { inputs: [ orders ], output: invoices, deadLetters: failed, startFromStrategy: last-written }
//
// Each input needs a sourceId, which becomes its Input.ID. startFromStrategy is the name of a [Start]: by default last-written, and
// named without an output. The key implClass is ignored.
//
// handlers has a function for each service, which returns a new value for [Handle] with an empty state. The function gets the Config
// that the file describes, and may change any field but the name and the queues: Stateless, HoldBack, Codec, Snapshots.Every.
// A [Snapshotter] gets snapshots in a directory beside the output. RunFile calls the function once to check the settings, and then for each start.
//
// Mistakes in the file or in the settings are *ConfigError values, which RunFile returns before it starts any service, also on a sink.
// When a service ends with an error of [Service.Run], RunFile stops the others and returns that error.
func RunFile(ctx context.Context, file *config.File, host *config.OpenHost, handlers map[string]func(*Config) any) (err error) {
	entries, err := readEntries(file)
	for _, name := range slices.Sorted(maps.Keys(handlers)) {
		if !slices.ContainsFunc(file.Services, func(s config.Service) bool { return s.Name == name }) {
			err = errors.Join(err, &ConfigError{"handler " + name, "has no service in the file: add it under services"})
		}
	}
	if err != nil {
		return err
	}
	queues := newHostQueues(file, host)
	defer func() { err = errors.Join(err, queues.close()) }()
	runners, err := newRunners(entries, queues, handlers)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	errs := make([]error, len(runners))
	var running sync.WaitGroup
	for k, r := range runners {
		running.Go(func() {
			defer stop()
			errs[k] = r.run(ctx)
		})
	}
	<-ctx.Done()
	running.Wait()
	return errors.Join(errs...)
}

// newRunners opens the queues of the services that this host may have to run, and checks their settings.
func newRunners(entries []fileEntry, queues *hostQueues, handlers map[string]func(*Config) any) (runners []*runner, err error) {
	for _, e := range entries {
		if !queues.has(e.home()) {
			continue
		}
		if k := slices.IndexFunc(e.queues(), func(q config.Queue) bool { return !queues.has(q) }); k >= 0 {
			queues.log.Warn("a service cannot run on this host, which lacks one of its queues: keep the source of its output on another host",
				"service", e.name, "lacks", e.queues()[k].Name)
			continue
		}
		if handlers[e.name] == nil {
			err = errors.Join(err, &ConfigError{e.name, fmt.Sprintf("in line %d has no handler: pass one to RunFile under that name", e.line)})
		}
		runners = append(runners, &runner{fileEntry: e, here: queues, newHandler: handlers[e.name]})
	}
	if err != nil {
		return nil, err
	}
	for _, r := range runners { // first, since an output may be the input of another service
		if err := queues.open(r.written(), true); err != nil {
			return nil, fmt.Errorf("service %s: %w", r.name, err)
		}
	}
	for _, r := range runners {
		if err := queues.open(r.inputs, false); err != nil {
			return nil, fmt.Errorf("service %s: %w; an input without replicaSets is created by the program that appends to it", r.name, err)
		}
		if _, problem := r.newService(nil); problem != nil {
			err = errors.Join(err, fmt.Errorf("service %s in line %d: %w", r.name, r.line, problem))
		}
	}
	return runners, err
}
