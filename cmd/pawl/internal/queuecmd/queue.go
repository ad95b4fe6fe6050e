package queuecmd

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/queue"
)

// queues holds the flags of `pawl queue`, whose commands need no running application. Most of
// them only read, and work while another process appends to the queue; append, both repairs,
// serve and positions --remove write. The replication commands talk to a running serve.
type queues struct {
	*commands
	anyKind     bool
	uncommitted bool
}

func (c *commands) queueCommand() *cobra.Command {
	q := &queues{commands: c}
	cmd := cli.Noun("queue", "Inspect a queue directory, append to it, repair it",
		q.append(), byName(q.tail()), byName(q.dump()), byName(q.stats()), byName(q.verify()), byName(q.repair()), byName(q.aside()),
		byName(q.positions()), q.serve(), q.replication())
	cmd.PersistentFlags().BoolVar(&q.anyKind, "any-file-system", false, "allow file systems that cannot be mapped safely, such as NFS")
	return cmd
}

func (q *queues) config() queue.Config {
	return queue.Config{AnyFileSystem: q.anyKind, Uncommitted: q.uncommitted}
}

// check returns the options of verify and repair. Their reports contain everything, so nothing
// is logged.
func (q *queues) check(b *cli.Bar, what string) queue.CheckOptions {
	return queue.CheckOptions{
		AnyFileSystem: q.anyKind,
		Logger:        slog.New(slog.DiscardHandler),
		Progress:      func(done, total int64) { b.Show(what, done, total) },
	}
}

// damaged is the error of a command that found damage, so that scripts see it.
func damaged(what, dir string) error {
	return &cli.Failure{Exit: v1.ExitFound, Text: fmt.Sprintf("%s queue %s: the queue is damaged", what, dir)}
}

// reading opens a queue for reading and calls do with it.
func (q *queues) reading(dir string, do func(*queue.Queue) error) (err error) {
	opened, err := queue.OpenReadOnly(dir, q.config())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, opened.Close()) }()
	return do(opened)
}

// addUncommitted adds the flag with which a command prints all entries of a replicated queue.
func (q *queues) addUncommitted(c *cobra.Command) {
	c.Flags().BoolVar(&q.uncommitted, "uncommitted", false, "in a replicated queue, also print the entries that are not committed yet")
}
