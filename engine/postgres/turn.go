package postgres

import (
	"context"
	"fmt"
	"time"
)

// takeTurn tries to get the advisory lock $1 of the present period of $2 seconds. A process that hangs with the lock
// therefore delays the others by one period at most.
const takeTurn = `SELECT pg_try_advisory_lock(hashtext($1), hashtext(floor(extract(epoch FROM now()) / $2::numeric)::text))`

// Turn implements leader.Crowded. After an error that waiting does not mend it grants the turn, so that the log reports
// that error.
func (d *database) Turn(ctx context.Context, candidate bool, lasts time.Duration) (end func(), ok bool) {
	ctx, stop := context.WithTimeout(ctx, d.answerWait)
	defer stop()
	conn, err := d.connect(ctx)
	if err != nil {
		return func() {}, !passing(err)
	}
	end = func() { _ = conn.Close(context.Background()) } // the lock ends with the session
	if err := conn.QueryRow(ctx, takeTurn, fmt.Sprintf("pawl turn %s %t", d.schema, candidate), lasts.Seconds()).Scan(&ok); err != nil {
		ok = !passing(err)
	}
	if !ok {
		end()
	}
	return end, ok
}
