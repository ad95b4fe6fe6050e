package queuecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
)

func (q *queues) aside() *cobra.Command {
	e := entries{queues: q}
	c := &cobra.Command{
		Use:     "aside DIR [FILE]",
		Short:   "List the torn-* files with messages that were set aside, or print one",
		Example: "  pawl queue aside ./orders",
		Long: "List the files with messages that were set aside after a crash, by a repair or by a take-over.\n" +
			"With FILE, print the readable messages in that file. Each line begins with the offset of the\n" +
			"message in its cycle, because its index may belong to another message now. The output of\n" +
			"-o jsonl can be appended with `pawl queue append --objects`.",
		Args: cli.Args(1, 2),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := e.prepare(); err != nil {
				return err
			}
			o := queue.CheckOptions{AnyFileSystem: q.anyKind}
			if len(args) == 2 {
				return queue.ReadAside(args[0], args[1], o, func(x queue.Entry) error {
					return e.print(&printed{Offset: x.Offset, Bytes: len(x.Payload), Payload: x.Payload})
				})
			}
			found, err := queue.Asides(args[0], o)
			if err != nil {
				return err
			}
			l := &cli.List{Head: []string{"FILE", "SET ASIDE", "MESSAGES", "BYTES", "REASON"}, Empty: "nothing was set aside"}
			for _, a := range found {
				l.Add(a, a.File, "", a.File, cli.Moment(a.At), fmt.Sprint(a.Messages), fmt.Sprint(a.Bytes), a.Reason)
			}
			return q.Show(l)
		},
	}
	e.add(c)
	return c
}
