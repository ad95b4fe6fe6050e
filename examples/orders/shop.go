package orders

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/outbox"
)

// Shop holds the settings of a replica, and its ways to the outside.
type Shop struct {
	URL      string        // of the front, for links in mails
	Patience time.Duration // with a manager
	Release  int

	Books interface {
		// Mark sets the status of an order that is not closed, and returns its customer. It
		// returns pawl.ErrCanceled in place of accepting an order that is withdrawn.
		Mark(ctx context.Context, order, status string) (string, error)
	}
	Partners interface {
		// Post sends a request to the bank or the mail service, which do it once for each key.
		Post(ctx context.Context, path, key string, body any) (string, error)
	}
}

// Register registers the workflow and the actors.
func (s *Shop) Register(app *pawl.App) {
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 2 * time.Second}) // an attempt that hangs is retried, without a limit
	pawl.RegisterWorkflow(app, Order, s.order)
	pawl.RegisterFunc(app, func(id string) *Tracker { return &Tracker{id: id, shop: s} })
	pawl.RegisterFunc(app, func(string) *Office { return &Office{s} })
	pawl.Register[Stock](app)
}

// config names the release, so that a run with a step of release 2 does not return to release 1.
func (s *Shop) config() pawl.Config {
	return pawl.Config{App: "orders", Version: strconv.Itoa(s.Release)}
}

// Run runs a replica with its front on l, until ctx ends.
func (s *Shop) Run(ctx context.Context, engine string, db *sql.DB, l net.Listener) error {
	app, err := pawl.Open(ctx, engine, s.config())
	if err != nil {
		return err
	}
	s.Books = books{db}
	s.Register(app)
	relay := outbox.Register(app, db)
	if err = app.Start(ctx); err == nil {
		err = scheduleReport(app.Context(ctx))
	}
	if err != nil {
		return errors.Join(err, app.Close())
	}
	go relay.Run(ctx)
	server := web.Serve(l, front(app, books{db}), web.Config{}) // or any http.Server
	return errors.Join(app.Run(ctx), server.Close())
}
