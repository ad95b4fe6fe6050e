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
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) restoreCommand() *cobra.Command {
	var to, name, keyFile string
	var ls, dryRun, move bool
	cmd := &cobra.Command{
		Use: "restore DIR", Short: "Restore a backup into an engine that has no data yet", Args: cli.Args(1, 1),
	}
	f := cmd.Flags()
	f.StringVar(&to, "to", "", "URL of the engine, as an application opens it; else --engine, PAWL_ENGINE or local:"+cli.StandardData)
	f.StringVar(&name, "copy", "", "the copy, as --ls lists it; default: the newest")
	f.BoolVar(&ls, "ls", false, "list the copies, and restore none")
	f.BoolVar(&dryRun, "dry-run", false, "only check that the copy is intact, and is compatible with the shards of the URL; connects to no engine")
	f.BoolVar(&move, "move", false, "the original has run nothing since the copy was made, so no action needs to wait for a settlement")
	backupKeyFlag(cmd, &keyFile)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		all, err := backup.List(args[0])
		if err != nil {
			return err
		}
		if ls {
			c.WarnIgnored(cmd, "pawl restore --ls", "engine", "app", "to", "copy", "dry-run", "move", "encryption-key-file")
			return c.Show(copies(all...))
		}
		if to, err = c.restoreTarget(to); err != nil {
			return err
		}
		keys, err := c.keysToRead(cmd, keyFile, to, all)
		if err != nil {
			return err
		}
		for _, b := range all {
			if name != "" && name != b.Name {
				continue
			}
			if err := b.Unlock(keys); errors.Is(err, encryption.ErrOtherKey) {
				return &cli.Failure{Exit: v1.ExitUsage, Text: err.Error(), Next: otherKeyAdvice(keys)}
			} else if err != nil {
				return adviseOnKey(err)
			}
			c.warnOfLosses(b, backup.NewestWhole(all))
			ctx := cmd.Context()
			if !move {
				ctx = engine.WithLostSince(ctx, b.Time)
			}
			return c.restore(ctx, b, to, dryRun)
		}
		return &cli.Failure{Exit: v1.ExitNotFound, Text: strings.TrimSpace(args[0] + " has no backup " + name), Next: shell.Command("pawl restore", "--ls", args[0])}
	}
	return cmd
}

// warnOfLosses says that a copy lacks values, and names the newest whole copy, which may be nil.
func (c *commands) warnOfLosses(b, whole *backup.Copy) {
	if b.Lost == 0 {
		return
	}
	fmt.Fprintf(c.Errs, "pawl: this copy lacks %d values, which were in damaged files. Their runs are not repeated, and an open one stays stopped\n", b.Lost)
	if whole != nil {
		fmt.Fprintf(c.Errs, "pawl: --copy %s lacks none, but has only the work until that time\n", whole.Name)
	}
}

// restoreTarget returns the URL of the engine to fill. Like every command, restore takes a directory for --engine and PAWL_ENGINE.
func (c *commands) restoreTarget(to string) (string, error) {
	named := cmp.Or(c.namedEngine(), cli.StandardData)
	if to != "" {
		if c.Engine != "" && c.Engine != to && keyFileOf(c.Engine) == "" { // its file may open the copy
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

func (c *commands) restore(ctx context.Context, b *backup.Copy, to string, dryRun bool) error {
	if c.App != "" && c.App != b.App {
		return cli.Usagef("--app %s: the copy is of the application %s, and a restore keeps that name", c.App, b.App)
	}
	u, err := engine.ParseURL(to)
	if err != nil || u.Scheme == "" {
		return cli.Usagef("--to %s is no engine: write local:./data", engine.Redact(to))
	}
	shards, err := shardsIn(u)
	if err != nil {
		return err
	}
	noRedo, err := local.CheckDivision(ctx, loaded(b, c.tellCopy("checked")), shards)
	if err != nil {
		return err
	}
	if noRedo > 0 {
		fmt.Fprintf(c.Errs, "pawl: ended runs with undos in other groups (%d) keep their results, but cannot be redone after the restore\n", noRedo)
	}
	if dryRun && shards > 1 {
		warning, err := local.DominantGroup(ctx, loaded(b, c.tellCopy("checked")))
		if err != nil {
			return err
		}
		if warning != "" {
			fmt.Fprintln(c.Errs, "pawl:", cli.Visible(warning))
		}
	}
	c.warnOfPlainTarget(b, to)
	verb := "can restore"
	if !dryRun {
		if verb, err = "restored", c.fill(ctx, b, to); err != nil {
			return err
		}
	}
	if c.Format != "" {
		return c.Show(copies(b))
	}
	fmt.Fprintf(c.Out, "%s %s of %s to %s\n", verb, b.App, b.Time.Local().Format(time.DateTime), engine.Redact(to))
	return nil
}

// shardsIn returns the number of logs of the engine at a URL.
func shardsIn(u *url.URL) (int, error) {
	text := cmp.Or(u.Query().Get("shards"), "1")
	switch n, err := strconv.Atoi(text); {
	case err != nil || n < 1 || n > engine.MostShards:
		return 0, cli.Usagef("parameter shards is %q, not a number from 1 to %d", text, engine.MostShards)
	case n > 1 && !cli.Shared(u.Scheme+"://"):
		return 0, cli.Usagef("shards=%d needs an engine on PostgreSQL or Kafka", n)
	default:
		return n, nil
	}
}

// fill imports a copy into the engine at a URL.
func (c *commands) fill(ctx context.Context, b *backup.Copy, to string) (err error) {
	eng, err := engine.Open(ctx, to, engine.Options{App: b.App, NoWait: true, Logger: slog.New(slog.NewTextHandler(c.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, eng.Close()) }()
	a, ok := eng.(engine.Archive)
	if !ok {
		return cli.Usagef("--to %s: another process has that engine open; stop that process, and give its data directory to --to", engine.Redact(to))
	}
	return a.Import(c.restoring(ctx, b), loaded(b, c.tellCopy("read")))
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
