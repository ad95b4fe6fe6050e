package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/backup"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *commands) backupCommand() *cobra.Command {
	keep, verify := 0, false
	cmd := &cobra.Command{
		Use: "backup DIR", Short: "Copy the data of a running application into a directory", Args: cli.Args(1, 1),
		Long: `Copy the data of a running application into a directory: state, reminders, pending
invocations and retained outcomes. The copy is of one moment, and the application continues
meanwhile. DIR may hold many copies. They share unchanged data, so a copy needs space only
for the changes since the last one. pawl restore puts one into an engine.`,
		Example: `  pawl backup /backups/shop
  pawl backup /backups/shop --keep 14
  pawl backup /backups/shop --verify`,
	}
	cmd.Flags().IntVar(&keep, "keep", 0, "keep this many of the newest copies in DIR and remove the others; 0: keep all")
	cmd.Flags().BoolVar(&verify, "verify", false, "make no copy, but read all copies in DIR and report damage; needs no application")
	cmd.MarkFlagsMutuallyExclusive("keep", "verify")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if keep < 0 {
			return cli.Usagef("--keep %d is negative", keep)
		}
		if verify {
			c.WarnIgnored(cmd, "pawl backup --verify", cli.ApplicationFlags...)
			return c.verifyCopies(args[0])
		}
		return c.With(cmd, func(cl *client.Client) error {
			all, err := cl.Components(cmd.Context())
			if err != nil {
				return err
			}
			now := time.Now()
			b, err := backup.Save(args[0], all.App, now, cl.Backup(cmd.Context()), c.tellCopy("saved"))
			if err != nil {
				return err
			}
			if b.Repaired > 0 {
				fmt.Fprintf(c.Errs, "damaged parts were written again (%d): check the disk, and run pawl backup %s --verify\n", b.Repaired, args[0])
			}
			if keep > 0 {
				if err := backup.Keep(args[0], keep, now); err != nil {
					return err
				}
			}
			return c.Show(copies(b))
		})
	}
	return cmd
}

// verifyCopies lists the copies in dir if all can be restored.
func (c *commands) verifyCopies(dir string) error {
	all, err := backup.List(dir)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return &cli.Failure{Exit: v1.ExitNotFound, Text: dir + " has no copy", Next: "pawl backup " + dir}
	}
	if err := backup.Verify(all); err != nil {
		return &cli.Failure{Exit: v1.ExitFound, Text: err.Error(), Next: "pawl backup " + dir}
	}
	return c.Show(copies(all...))
}

// tellCopy tells people now and then how far a copy has come.
func (c *commands) tellCopy(verb string) func(*backup.Copy) {
	told := time.Now()
	return func(b *backup.Copy) {
		if c.Colour && time.Since(told) > time.Second {
			told = time.Now()
			fmt.Fprintf(c.Errs, "%s %s in %d records\n", verb, cli.BytesText(b.Bytes), b.Records)
		}
	}
}

// copies lists backups.
func copies(bs ...*backup.Copy) *cli.List {
	l := &cli.List{Head: []string{"COPY", "APP", "RECORDS", "SIZE", "NEW"}, Empty: "there are no copies"}
	for _, b := range bs {
		added := ""
		if b.Added > 0 {
			added = cli.BytesText(b.Added)
		}
		l.Add(b, b.Name, "", b.Name, b.App, fmt.Sprint(b.Records), cli.BytesText(b.Bytes), added)
	}
	return l
}

func (c *commands) restoreCommand() *cobra.Command {
	var to, name string
	var ls bool
	cmd := &cobra.Command{
		Use: "restore DIR", Short: "Put a copy made by pawl backup into an engine", Args: cli.Args(1, 1),
		Long: `Put a copy made by pawl backup into an engine that has no data yet: the newest copy in DIR,
or the one named by --copy. The engine may be of another kind than the one that was copied.

Stop the application that was copied before this one is started: both would run the
requests that were pending when the copy was made.`,
		Example: `  pawl restore /backups/shop --ls
  pawl restore /backups/shop --to local:./data`,
	}
	f := cmd.Flags()
	f.StringVar(&to, "to", "", "URL of the engine, as an application opens it; else --engine, PAWL_ENGINE or local:"+cli.StandardData)
	f.StringVar(&name, "copy", "", "the copy, as --ls lists it; default: the newest")
	f.BoolVar(&ls, "ls", false, "list the copies, and restore none")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		all, err := backup.List(args[0])
		if err != nil {
			return err
		}
		if ls {
			c.WarnIgnored(cmd, "pawl restore --ls", "engine", "app", "to", "copy")
			return c.Show(copies(all...))
		}
		if to, err = c.restoreTarget(to); err != nil {
			return err
		}
		for _, b := range all {
			if name == "" || name == b.Name {
				return c.restore(cmd.Context(), b, to)
			}
		}
		return &cli.Failure{Exit: v1.ExitNotFound, Text: args[0] + " has no copy " + name, Next: "pawl restore " + args[0] + " --ls"}
	}
	return cmd
}

// restoreTarget returns the URL of the engine to fill. Like every command, restore takes a directory for --engine and PAWL_ENGINE.
func (c *commands) restoreTarget(to string) (string, error) {
	named := cmp.Or(c.Engine, c.Getenv("PAWL_ENGINE"), cli.StandardData)
	if to != "" {
		if c.Engine != "" && c.Engine != to {
			fmt.Fprintln(c.Errs, "pawl: --engine has no effect on pawl restore with --to")
		}
		return to, nil
	}
	if err := c.CheckAddress(named); err != nil {
		return "", err
	}
	switch scheme, _, _ := strings.Cut(named, ":"); {
	case cli.Shared(named), scheme == "local" && scheme != named:
		return named, nil
	case strings.Contains(named, "://"), scheme != named && slices.Contains([]string{"unix", "pawl", "pawl+unix"}, scheme):
		return "", cli.Usagef("%s is a running application, and a restore needs an engine without data: name its directory or URL with --to", engine.Redact(named))
	}
	return "local:" + (&url.URL{Path: filepath.ToSlash(named)}).EscapedPath(), nil
}

func (c *commands) restore(ctx context.Context, b *backup.Copy, to string) (err error) {
	if c.App != "" && c.App != b.App {
		return cli.Usagef("--app %s: the copy is of the application %s, and a restore keeps that name", c.App, b.App)
	}
	u, err := engine.ParseURL(to)
	if err != nil || u.Scheme == "" {
		return cli.Usagef("--to %s is no engine: write local:./data", engine.Redact(to))
	}
	eng, err := engine.Open(ctx, to, engine.Options{App: b.App, NoWait: true, Logger: slog.New(slog.NewTextHandler(c.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, eng.Close()) }()
	a, ok := eng.(engine.Archive)
	if !ok {
		return cli.Usagef("--to %s: another process keeps that engine; stop it, and name its data", engine.Redact(to))
	}
	if err := a.Import(ctx, loaded(b, c.tellCopy("restored"))); err != nil {
		return err
	}
	if c.Format != "" {
		return c.Show(copies(b))
	}
	fmt.Fprintf(c.Out, "restored %s of %s to %s\n", b.App, b.Time.Local().Format(time.DateTime), engine.Redact(to))
	return nil
}

// loaded yields the records of b, and tells how far it has come.
func loaded(b *backup.Copy, tell func(*backup.Copy)) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		var so backup.Copy
		for r, err := range b.Load() {
			so.Records++
			so.Bytes += int64(len(r))
			tell(&so)
			if !yield(r, err) {
				return
			}
		}
	}
}
