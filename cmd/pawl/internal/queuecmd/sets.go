package queuecmd

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// selection is one queue, or all queues of a replica set, at a host.
type selection struct {
	where
	set string
}

func (s *selection) add(c *cobra.Command) {
	s.where.add(c)
	c.Flags().StringVar(&s.set, "set", "", "in place of QUEUE: all queues of this replica set in the file")
}

// names returns the selected queues.
func (s *selection) names(args []string) (names []string, err error) {
	if (len(args) == 1) == (s.set != "") {
		return nil, cli.Usagef("name either a queue or a replica set (--set NAME)")
	}
	if s.set == "" {
		return args, nil
	}
	file, host, err := s.load()
	if err != nil {
		return nil, err
	}
	k := slices.IndexFunc(file.ReplicaSets, func(set config.ReplicaSet) bool { return set.Name == s.set })
	if k < 0 {
		for _, set := range file.ReplicaSets {
			names = append(names, set.Name)
		}
		return nil, cli.Usagef("%s has no replica set %q; it has %s", s.file, s.set, strings.Join(names, ", "))
	}
	if !slices.Contains(file.ReplicaSets[k].Hosts, host.ID) {
		return nil, cli.Usagef("host %s is not in the replica set %s: give the command on a host of that set", host.Name, s.set)
	}
	for _, q := range file.Queues {
		if slices.Contains(q.ReplicaSets, s.set) {
			names = append(names, q.Name)
		}
	}
	if len(names) == 0 {
		return nil, cli.Usagef("the replica set %s has no queues in %s", s.set, s.file)
	}
	return names, nil
}

// forEach runs a command for the queues at the same time, so that their pauses overlap. It shows the results of those that succeed,
// and returns the errors of the others. For a set, the JSON output is a list.
func (q *queues) forEach(s *selection, names []string, do func(name string) (*cli.List, error)) error {
	results, errs := make([]*cli.List, len(names)), make([]error, len(names))
	var running sync.WaitGroup
	for k, name := range names {
		running.Go(func() { results[k], errs[k] = do(name) })
	}
	running.Wait()
	shown := &cli.List{}
	for k, result := range results {
		switch {
		case result == nil:
		case s.set == "":
			shown = result
		default:
			shown.Row(names[k])
			shown.Items = append(shown.Items, result.All)
			if len(result.Below) == 0 {
				shown.Say("%s", result.Note)
			} else {
				shown.Below = append(shown.Below, result)
			}
		}
	}
	if len(shown.Rows) > 0 {
		errs = append(errs, q.Show(shown))
	}
	return errors.Join(errs...)
}
