package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/user"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// A command that asks /v1 for a change is recorded there. The functions of this file are for commands that change data themselves.

// systemUser returns USER@HOST of the person that runs the command, also under sudo.
func (c *CLI) systemUser() string {
	name := c.Getenv("SUDO_USER")
	if name == "" {
		name = "uid " + strconv.Itoa(os.Getuid())
		if u, err := user.Current(); err == nil {
			name = u.Username
		}
	}
	host, _ := os.Hostname()
	return name + "@" + cmp.Or(host, "unknown")
}

// DirectAct returns an act of the system's user that begins now. The details must have no payloads and no secrets.
func (c *CLI) DirectAct(action string, details map[string]string) *audit.Act {
	act := audit.New(action, time.Now())
	act.Person, act.Via, act.Direct = c.systemUser(), audit.ViaCommand, true
	maps.Copy(act.Details, details)
	return act
}

func statusOf(err error) audit.Status {
	switch {
	case err == nil:
		return audit.Done
	case errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, engine.ErrOutcomeUnknown):
		return audit.Unknown
	}
	return audit.Failed
}

// Recorded calls do as an act in the audit trail of a running application. It does not call do if the intent cannot be recorded,
// unless the server is of a release without a trail. The details must have no payloads and no secrets.
func (c *CLI) Recorded(ctx context.Context, app *client.Client, action string, details map[string]string, do func() error) error {
	id, err := app.ReportAct(ctx, v1.DirectAct{Action: action, Details: details})
	if errors.Is(err, engine.ErrNotFound) {
		fmt.Fprintln(c.Errs, "pawl: this is not recorded, since the release of the server has no audit trail")
		return do()
	}
	if err != nil {
		return err
	}
	err = do()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), guestPatience)
	defer cancel()
	if _, lost := app.ReportAct(ctx, v1.DirectAct{ID: id, Status: statusOf(err)}); lost != nil {
		fmt.Fprintln(c.Errs, "pawl: the outcome of this command may be missing from the audit trail:", Visible(lost.Error()))
	}
	return err
}

// RecordedIn calls do as an act on the data directory of a stopped host, which moves the act into the trail at its next start. The
// act is a repair, so it also happens if the directory has no room for its record.
func (c *CLI) RecordedIn(dir, action string, do func() error) error {
	act := c.DirectAct(action, map[string]string{"data": dir})
	_ = audit.Leave(dir, act) // the outcome replaces it, or has the same error
	err := do()
	act.End(statusOf(err), "", time.Now())
	if lost := audit.Leave(dir, act); lost != nil && err == nil {
		fmt.Fprintln(c.Errs, "pawl: this command may be missing from the audit trail:", lost)
	}
	return err
}
