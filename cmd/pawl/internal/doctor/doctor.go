package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/cron"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/release"
	"github.com/pawl-go/pawl/internal/sys/secret"
)

// finding is the result of one check of the doctor.
type finding struct {
	Check string `json:"check"`
	OK    bool   `json:"ok"`
	Says  string `json:"says"`
}

func (c *commands) doctorCommand() *cobra.Command {
	dir := cli.StandardData
	var listens []string
	cmd := &cobra.Command{
		Use: "doctor", Short: "Check the engine, its data and its servers, and say how to fix each fault", Args: cli.Args(0, 0),
		Example: "  pawl doctor\n  pawl doctor --data ./data --listen 127.0.0.1:7070",
	}
	cmd.Flags().StringVar(&dir, "data", cli.StandardData, "the data directory")
	cmd.Flags().StringArrayVar(&listens, "listen", nil, "check that HOST:PORT is free, or name the process that uses it; repeatable")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		found := c.examine(cmd.Context(), dir)
		for _, address := range listens {
			found = append(found, examinePort(cmd.Context(), address))
		}
		l := &cli.List{Head: []string{"CHECK", "STATUS", ""}}
		for _, f := range found {
			status, colour := "ok", cli.Green
			if !f.OK {
				status, colour = "found", cli.Red
			}
			l.Add(f, f.Check, colour, f.Check, status, f.Says)
		}
		if err := c.Show(l); err != nil {
			return err
		}
		bad := 0
		for _, f := range found {
			if !f.OK {
				bad++
			}
		}
		if bad > 0 {
			return &cli.Failure{Exit: v1.ExitFound, Text: fmt.Sprintf("%d of %d checks found something", bad, len(found))}
		}
		return nil
	}
	return cmd
}

func (c *commands) examine(ctx context.Context, dir string) []finding {
	out := []finding{{"version", true, cli.Version()}}
	out = append(out, c.examineEngine(ctx)...)
	out = append(out, examineClock(), finding{"time zones", true, cron.Zones()}, examineFiles(openFiles()))
	if named := c.engineName(); cli.Shared(named) {
		told := slices.ContainsFunc(out, isLosses) // the processes know all losses that the log records
		return append(out, slices.DeleteFunc(c.examineServers(ctx, named), func(f finding) bool { return told && isLosses(f) })...)
	}
	return append(out, examineData(ctx, dir)...)
}

func (c *commands) engineName() string { return cmp.Or(c.Engine, c.Getenv("PAWL_ENGINE")) }

func isLosses(f finding) bool { return f.Check == "losses" }

// examineServers checks the systems below a shared engine, which has no data directory.
func (c *commands) examineServers(ctx context.Context, engineURL string) (out []finding) {
	u, err := engine.ParseURL(engineURL)
	if err != nil {
		return nil // examineEngine has reported it
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, f := range leader.Examine(ctx, u, c.GuestOptions()) {
		out = append(out, finding{f.Check, f.Level == engine.Fine, strings.Join(strings.Fields(f.Says), " ")})
	}
	return out
}

// examineEngine asks the running application for its health.
func (c *commands) examineEngine(ctx context.Context) []finding {
	cl, err := c.Connect(ctx)
	if err != nil {
		return []finding{{"engine", false, c.advice(err)}}
	}
	defer cl.Close()
	cl.OnGaps = func(string) {} // the findings of the engine name those shards
	out := examineToken(&cl.Token)
	if err := cl.Ready(ctx, 5*time.Second); err != nil {
		return append(out, finding{"engine", false, cl.Engine() + ": " + c.advice(err)})
	}
	out = append(out, finding{"engine", true, cl.Engine() + " is ready"})
	if cert := cl.Expiring(); cert != nil {
		out = append(out, examineCertificate(cert, time.Now()))
	}
	all, err := cl.Workers(ctx)
	if err != nil {
		return append(out, finding{"components", false, err.Error()})
	}
	out = append(out, examineVersion(release.Version(), all.Version))
	out = append(out, examineShards(all.Engine.Durability, all.Leaders, len(all.Shards))...)
	out = append(out, examineStandbys(all.Engine.Durability, all.Leaders)...)
	out = append(out, examineReleases(all.Items)...)
	others := slices.DeleteFunc(slices.Clone(all.Items), func(m v1.Worker) bool { return m.Name == c.Guest })
	if relayed := cli.RelayedText(others); relayed != "" {
		out = append(out, finding{"relay", true, relayed})
	}
	if losses := v1.Losses(all.Leaders); len(losses) > 0 {
		f := engine.ExamineLosses(losses, time.Now())
		out = append(out, finding{f.Check, f.Level == engine.Fine, f.Says})
	}
	st := all.Engine
	if !st.Encrypted && c.Getenv(encryption.Variable) != "" {
		out = append(out, finding{"encryption", true, encryption.Variable + " encrypts only the backups of this engine; for a directory, use the encryption of its disk"})
	}
	for _, f := range st.Findings {
		out = append(out, finding{f.Check, false, f.Says})
	}
	out = append(out, finding{
		"components", len(all.Items) > 0,
		fmt.Sprintf("%d, application %s, durability %s", len(all.Items), all.App, st.Durability),
	})
	says := "nothing waits for an operator"
	if st.Parked+st.Paused > 0 {
		says = fmt.Sprintf("%d parked, %d actors paused: pawl invocations ls --status parked", st.Parked, st.Paused)
	}
	out = append(out, finding{"operator", st.Parked == 0, says})
	var problems report.Problems
	if cl.Report(ctx, "/v1/problems", nil, &problems) == nil && problems.Dying {
		out = append(out, finding{"deaths", false, problems.DeathsText()})
	}
	types, err := cl.Types(ctx)
	if err != nil {
		return append(out, finding{"types", false, err.Error()})
	}
	out = append(out, examineOutbox(&problems, cli.IsHosted(databasecmd.RelayType, types))...)
	var homeless []string
	for _, t := range types {
		if len(t.Hosts) == 0 {
			homeless = append(homeless, t.Name)
		}
	}
	if len(homeless) > 0 {
		slices.Sort(homeless)
		return append(out, finding{"types", false, fmt.Sprintf("no worker hosts %v: start a worker that does", homeless)})
	}
	return append(out, finding{"types", true, fmt.Sprintf("%d, all hosted", len(types))})
}

// examineToken says how others could get or guess the token, if there is one.
func examineToken(t *secret.Token) (out []finding) {
	for _, err := range t.Exposed() {
		out = append(out, finding{"token", false, err.Error()})
	}
	if out == nil && t.Text != "" {
		out = []finding{{"token", true, "others can neither get nor guess it"}}
	}
	return out
}

// examineVersion compares the doctor's version with that of the application.
func examineVersion(mine, its string) finding {
	switch its {
	case mine:
		return finding{"engine's version", true, "it is of this version"}
	case "":
		return finding{"engine's version", false, "it does not tell its version, so it is older than this doctor (" + mine + "): use the pawl of its version"}
	}
	return finding{"engine's version", false, fmt.Sprintf("it is of version %s, this doctor of %s: use the pawl of its version", its, mine)}
}

// advice returns the text of an error, followed by the next step for the user.
func (c *commands) advice(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return noLeader + "; " + c.noLeaderAdvice()
	}
	if _, next := c.Meaning(err); next != "" {
		return err.Error() + "; " + next
	}
	return err.Error()
}

// earliest is a time that a clock which is set has passed.
var earliest = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func examineClock() finding {
	now := time.Now()
	if now.Before(earliest) {
		return finding{"clock", false, "it says " + now.Format(time.RFC3339) + ": reminders would be late; set the clock"}
	}
	return finding{"clock", true, now.Format(time.RFC3339)}
}

// slowFlush is the median time of a flush above which the doctor warns.
const slowFlush = 20 * time.Millisecond

// examineData looks at the data directory, if there is one, and its disk.
func examineData(ctx context.Context, dir string) []finding {
	fi, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return []finding{{"data", true, dir + " does not exist; it is made by the first start"}}
	case err != nil:
		return []finding{{"data", false, err.Error()}}
	case !fi.IsDir():
		return []finding{{"data", false, dir + " is not a directory"}}
	}
	out := []finding{{"data", true, dir}}
	if err := secret.Exposed(dir); err != nil {
		out[0] = finding{"data", false, err.Error()}
	}
	out = append(out, examineFileSystem(dir), examineSpace(freeSpace(dir)), examineInodes(inodes(dir)), examineTimes(dir, time.Now()))
	for _, name := range sockets {
		out = append(out, examineSocket(ctx, dir, name))
	}
	out = append(out, examineJournal(dir)...)
	out = append(out, examineContent(ctx, dir)...)
	out = append(out, examinePeers(ctx, dir)...)
	d, err := flushTime(dir)
	if err != nil {
		return append(out, finding{"disk", false, err.Error()})
	}
	says := fmt.Sprintf("a flush takes %v (median of %d)", d.Round(time.Microsecond), flushes)
	if d >= slowFlush {
		says += fmt.Sprintf(", over %v: use a faster disk, or durability=process", slowFlush)
	}
	return append(out, finding{"disk", d < slowFlush, says})
}

const flushes = 21

// flushTime measures the flush of a small write on the disk of dir.
func flushTime(dir string) (_ time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-*")
	if err != nil {
		return 0, fmt.Errorf("write in %s: %w", filepath.Clean(dir), err)
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	times := make([]time.Duration, flushes)
	for i := range times {
		begin := time.Now()
		if _, err := f.WriteAt(make([]byte, 512), 0); err != nil {
			return 0, err
		}
		if err := f.Sync(); err != nil {
			return 0, err
		}
		times[i] = time.Since(begin)
	}
	slices.Sort(times)
	return times[flushes/2], nil
}
