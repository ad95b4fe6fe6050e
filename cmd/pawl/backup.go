package main

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) backupCommand() *cobra.Command {
	keep, verify, keyFile := 0, false, ""
	cmd := &cobra.Command{
		Use: "backup DIR", Short: "Back up the data of a running application into a directory", Args: cli.Args(1, 1),
	}
	cmd.Flags().IntVar(&keep, "keep", 0, "keep this many of the newest copies in DIR and remove the others; 0: keep all")
	cmd.Flags().BoolVar(&verify, "verify", false, "make no copy, but read all copies in DIR and report damage; needs no application")
	backupKeyFlag(cmd, &keyFile)
	cmd.MarkFlagsMutuallyExclusive("keep", "verify")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if keep < 0 {
			return cli.Usagef("--keep %d is negative", keep)
		}
		if verify {
			return c.verifyCopies(cmd, args[0], keyFile)
		}
		keys, err := backupKeys(cmd, keyFile, c.namedEngine())
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			all, err := cl.Workers(cmd.Context())
			if err != nil {
				return err
			}
			if all.Engine.Encrypted && keys == nil {
				return adviseOnKey(fmt.Errorf("the engine is encrypted, and %w for its copy", backup.ErrNeedsKey))
			}
			now := backup.FreeTime(args[0], time.Now())
			time.Sleep(time.Until(now))
			var losses []string
			b, err := backup.Save(args[0], all.App, now, keys, notingLosses(cl.Backup(cmd.Context()), &losses), c.tellCopy("saved"))
			if err != nil {
				return adviseOnKey(err)
			}
			if b.Repaired > 0 {
				fmt.Fprintf(c.Errs, "damaged parts were written again (%d): check the disk, and run %s\n", b.Repaired, verifyCommand(args[0], cmp.Or(keyFile, keyFileOf(c.namedEngine()))))
			}
			if keep > 0 {
				if err := backup.Keep(args[0], keep, now); err != nil {
					return err
				}
			}
			if b.IsEncrypted() {
				c.warnOfPlainCopies(args[0])
			}
			if err := c.Show(copies(b)); err != nil || b.Lost == 0 {
				return err
			}
			text := fmt.Sprintf("the copy is saved, but lacks %d values: %s", b.Lost, cli.Visible(strings.Join(losses, "; ")))
			return &cli.Failure{Exit: v1.ExitFound, Text: text, Next: "pawl problems"}
		})
	}
	return cmd
}

// notingLosses adds a backup.Loss to each record that tells of values which the engine could not read, and collects their descriptions.
func notingLosses(records iter.Seq2[[]byte, error], losses *[]string) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for record, err := range records {
			if n, text := local.LossesIn(record); n > 0 {
				*losses, err = append(*losses, text), &backup.Loss{Values: n}
			}
			if !yield(record, err) {
				return
			}
		}
	}
}

// verifyCopies lists the copies in dir if all can be restored.
func (c *commands) verifyCopies(cmd *cobra.Command, dir, keyFile string) error {
	if keyFile != "" || keyFileOf(c.Engine) == "" {
		c.WarnIgnored(cmd, "pawl backup --verify", "engine")
	}
	c.WarnIgnored(cmd, "pawl backup --verify", "app", "token-file")
	all, err := backup.List(dir)
	if err != nil {
		return err
	}
	keys, err := c.keysToRead(cmd, keyFile, "", all)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return &cli.Failure{Exit: v1.ExitNotFound, Text: dir + " has no backup", Next: shell.Command("pawl backup", "", dir)}
	}
	if err := backup.Verify(all, keys); errors.Is(err, backup.ErrNeedsKey) {
		return adviseOnKey(err)
	} else if errors.Is(err, encryption.ErrOtherKey) {
		return &cli.Failure{Exit: v1.ExitFound, Text: err.Error(), Next: otherKeyAdvice(keys)}
	} else if err != nil {
		return &cli.Failure{Exit: v1.ExitFound, Text: err.Error(), Next: shell.Command("pawl backup", "", dir)}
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
	showsKeys := slices.ContainsFunc(bs, (*backup.Copy).IsEncrypted)
	if showsKeys {
		l.Head = append(l.Head, "KEY")
	}
	for _, b := range bs {
		added := ""
		if b.Added > 0 {
			added = cli.BytesText(b.Added)
		}
		cells := []string{b.Name, b.App, fmt.Sprint(b.Records), cli.BytesText(b.Bytes), added}
		if showsKeys {
			cells = append(cells, cmp.Or(b.KeyID(), "none"))
		}
		if l.Add(b, b.Name, "", cells...); b.Lost > 0 {
			l.Say("%s lacks %d values, which were in damaged files of the engine", b.Name, b.Lost)
		}
	}
	return l
}
