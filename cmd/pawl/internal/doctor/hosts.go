package doctor

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/sys/shell"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// replacedPrefix begins the names of the directories in which pawl hosts replace keeps the old data.
const replacedPrefix = "replaced-"

func (c *commands) hostsCommand() *cobra.Command {
	onData := func(cmd *cobra.Command, do func(ctx context.Context, dir string) (string, error), done string) *cobra.Command {
		dir := cmd.Flags().String("data", cli.StandardData, "the data directory of the host")
		cmd.Args = cli.Args(0, 0)
		cmd.RunE = func(cmd *cobra.Command, _ []string) error {
			path, err := do(cmd.Context(), *dir)
			if err == nil {
				fmt.Fprintf(c.Out, done+"\n", path)
			}
			return err
		}
		return cmd
	}
	replace := &cobra.Command{
		Use: "replace", Short: "Set a stopped host's data aside, so that the host copies the leader's data",
		Long: `Set a stopped host's data aside, so that the host copies the leader's data.

Use it for damaged data, and always after a disk snapshot was restored. Nothing is deleted.
If the host has more records than the other hosts that answer, or if none answers, the command asks.
It reaches those hosts with the token and the certificates of --engine, --token-file or the environment.
At its next start the host copies the data from the leader, which keeps serving. From then on, the
other hosts reject its old data.`,
		Example: `  systemctl stop pawl@h2 && pawl hosts replace --data /var/lib/pawl/h2/data && systemctl start pawl@h2 && pawl ready`,
	}
	yes := replace.Flags().BoolP("yes", "y", false, "do not ask, even if the other hosts lack records of this one")
	return cli.Noun("hosts", "Repair one of the hosts of pawl serve --hosts",
		onData(replace, func(ctx context.Context, dir string) (string, error) {
			err := checkStoppedHost(dir)
			if err == nil && !*yes {
				err = c.ConfirmSetAside(ctx, dir)
			}
			if err != nil {
				return "", err
			}
			return c.repair(dir, "replace-host", setDataAside)
		}, "The old data is in %s. Start the host, and delete the old data when pawl ready succeeds."),
		onData(&cobra.Command{
			Use: "accept-loss", Short: "Accept that acknowledged records are lost, so that a host that stopped for that reason can start",
			Example: "  pawl hosts accept-loss --data /var/lib/pawl/h1/data",
		}, func(_ context.Context, dir string) (string, error) {
			if local.StoppedByLoss(dir) == nil { // there is no act, and dir may be any directory
				return local.AcceptLoss(dir)
			}
			return c.repair(dir, "accept-loss", local.AcceptLoss)
		}, "The loss is recorded in %s. Start the host."),
	)
}

// repair changes the data directory of a stopped host, as an act for the audit trail.
func (c *commands) repair(dir, action string, do func(dir string) (string, error)) (path string, _ error) {
	err := c.RecordedIn(dir, action, func() (err error) {
		path, err = do(dir)
		return err
	})
	return path, err
}

// checkStoppedHost returns an error unless dir has the data of one of several hosts, which does not run.
func checkStoppedHost(dir string) error {
	journal := filepath.Join(dir, "journal")
	if _, err := os.Stat(filepath.Join(journal, queue.CopyMark)); errors.Is(err, fs.ErrNotExist) {
		return cli.Usagef("%s is not the data directory of a host of pawl serve --hosts: name that directory with --data. If the host's directory is empty, just start the host", dir)
	}
	d, err := queue.OS().OpenDir(journal, false)
	if err != nil {
		return err
	}
	held, _, err := d.Locked("lock")
	if err = errors.Join(err, d.Close()); err == nil && held {
		return fmt.Errorf("the host of %s runs: stop it first", dir)
	}
	return err
}

// setDataAside moves the content of a host's data directory into a directory inside it, since it may be a mount point.
func setDataAside(dir string) (string, error) {
	if err := checkStoppedHost(dir); err != nil { // it may have started while a person was asked
		return "", err
	}
	journal := filepath.Join(dir, "journal")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	aside, err := os.MkdirTemp(dir, replacedPrefix+time.Now().UTC().Format("20060102T150405-"))
	if err != nil {
		return "", err
	}
	// The journal goes first: without it, the rest cannot vote.
	if err := os.Rename(journal, filepath.Join(aside, "journal")); err != nil {
		return "", err
	}
	for _, e := range entries {
		if name := e.Name(); name != "journal" && name != "lost+found" && !strings.HasPrefix(name, replacedPrefix) && !strings.HasPrefix(name, audit.FilePrefix) {
			err = errors.Join(err, os.Rename(filepath.Join(dir, name), filepath.Join(aside, name)))
		}
	}
	return aside, err
}

// examineContent reads the whole journal and state of a data directory, and the records that one of several hosts keeps.
func examineContent(ctx context.Context, dir string) (out []finding) {
	journal, remedy := filepath.Join(dir, "journal"), "restore a backup"
	if _, err := os.Stat(filepath.Join(journal, queue.CopyMark)); err == nil {
		remedy = "stop this host, run pawl hosts replace --data " + shell.Word(dir) + ", and start it"
	}
	switch hosts, err := replica.StoredHosts(journal); {
	case err != nil:
		out = append(out, finding{"membership", false, err.Error()})
	case hosts != nil:
		out = append(out, finding{"membership", true, "the data belongs to --hosts " + strings.Join(hosts, ",")})
	}
	if err := local.StoppedByLoss(dir); err != nil {
		out = append(out, finding{"loss", false, err.Error()})
	}
	for _, path := range local.AcceptedLosses(dir) {
		out = append(out, finding{"loss", false, "acknowledged records were lost, and an operator accepted the loss: compare the application's data with your outside records, then move " + path + " away"})
	}
	switch r, err := verifyJournal(journal); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		out = append(out, finding{"records", false, err.Error()})
	case r.Damaged():
		out = append(out, finding{"records", false, "the journal is damaged (" + shell.Command("pawl queue verify", "", journal) + "): " + remedy})
	default:
		out = append(out, finding{"records", true, cli.BytesText(r.Bytes) + " of journal are intact"})
	}
	if why, needed := local.NeededState(dir); needed {
		return append(out, finding{"state", false, "this host waits for a copy of the leader's state: " + why})
	}
	switch n, err := local.VerifyState(ctx, dir); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		out = append(out, finding{"state", false, err.Error() + "; " + remedy})
	default:
		out = append(out, finding{"state", true, cli.BytesText(n) + " of tables are intact"})
	}
	return out
}

// verifyJournal looks twice at a journal that is in use, since cycles may be deleted under the first look.
func verifyJournal(dir string) (queue.Report, error) {
	r, err := queue.Verify(dir, queue.CheckOptions{AnyFileSystem: true})
	if r.Appending && (err != nil || r.Damaged()) {
		return queue.Verify(dir, queue.CheckOptions{AnyFileSystem: true})
	}
	return r, err
}
