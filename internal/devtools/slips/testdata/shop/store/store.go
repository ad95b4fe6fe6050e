package store

import (
	"context"
	"database/sql"
	"time"
)

type Prices struct{ db *sql.DB }

func (p *Prices) Price(ctx context.Context) { p.db.QueryRowContext(ctx, "") }

func Stamp() time.Time { return stamp() }

func stamp() time.Time { return time.Now() }

var Now = time.Now

func Measured() time.Time {
	return time.Now() //pawl:ignore only for a metric
}
