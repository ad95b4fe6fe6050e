package orders

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl"
)

// Office is the actor of the shop's regular work.
type Office struct{ shop *Shop }

// scheduleReport runs at the start of each replica. All replicas set the same schedule, so there is one report.
func scheduleReport(ctx context.Context) error {
	return pawl.Schedule(ctx, pawl.Actor[*Office]("main"), "report", (*Office).Report, pawl.None{}, pawl.Cron("0 7 * * MON-FRI", "Europe/Vienna"))
}

// Report mails the owner how many orders wait for a manager.
func (o *Office) Report(ctx context.Context, _ pawl.None) (string, error) {
	counts, err := pawl.Count[*Tracker](ctx, "status")
	if err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "mail", o.shop.mail, Mail{To: "owner", Text: fmt.Sprintf("%d orders wait", counts["waiting"])})
}
