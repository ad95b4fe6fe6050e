package report

import "github.com/pawl-go/pawl/internal/sys/shell"

// adviseOnHost returns the advice for the requests that no worker may take, of which x is the oldest. If only their method is missing,
// the advice also names the way out without that method, since after a rollback nobody wants the release that has the method.
func (x *Call) adviseOnHost() *Advice {
	r, lack := x.Request, x.Stop.Lack
	if isTypeHosted := x.Stop.Missing == r.Actor.Type+"."+r.Method; !isTypeHosted {
		return lack.advice()
	}
	a := &Advice{
		Act: Deploy, Cause: "The workers of this type do not have the method, for example after a rollback. All later requests to the same actors wait too.",
		Text: "Deploy a release that has the method, which may be empty. Or cancel the waiting requests, whose work is then not done.",
	}
	if lack.FiresAgain {
		a.Text += " First pause each repeating reminder for the method, or its next firing blocks the actor again."
		a.Commands = append(a.Commands, shell.Command("pawl schedules pause", "", r.Actor.Type+"/"+r.Actor.ID, r.Reminder))
	}
	a.Commands = append(a.Commands, "pawl invocations cancel --type "+shell.Word(r.Actor.Type)+" --method "+shell.Word(r.Method)+" --status queued")
	return a
}
