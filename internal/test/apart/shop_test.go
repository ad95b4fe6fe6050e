//go:build linux && (systems || packages)

package apart

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// The roles of a shop. The shops in other languages are always hosts.
const (
	host      = "host"       // takes orders, and hosts the workflow
	front     = "front"      // only takes orders
	check     = "check"      // checks the build against the data, and ends
	longCheck = "long-check" // checks without a pause until SIGTERM, so that a check is always under way
)

var steps = []string{"reserve", "charge", "pack", "ship", "mail"}

// order is explained in the package comment.
type order struct {
	ID    string
	Bytes int
	Gate  string
}

// purchase is the input of the workflow. Its document makes the values towards a worker as large as those from it.
type purchase struct {
	Order    order
	Document string
}

const orders = pawl.Workflow[purchase, int]("order")

func shopInGo(t *testing.T) []string { return spawn.Command(t.Context(), "shop").Args }

type shop struct {
	dir, name string
	ledger    *os.File
}

// text returns random text, which no layer can compress away.
func text(length int) string {
	random := make([]byte, length)
	rand.Read(random)
	return base64.StdEncoding.EncodeToString(random)[:length]
}

func (s shop) perform(step string, o order) (string, error) {
	_, err := fmt.Fprintln(s.ledger, o.ID, step, s.name)
	for step == "charge" && o.Gate != noGate {
		if _, err := os.Stat(filepath.Join(s.dir, o.Gate)); err == nil {
			break
		}
		lasts(50 * time.Millisecond)
	}
	return text(o.Bytes), err
}

func (s shop) fulfill(ctx context.Context, in purchase) (sum int, err error) {
	for _, step := range steps {
		result, err := pawl.ActOn(ctx, step, func(_ context.Context, o order) (string, error) { return s.perform(step, o) }, in.Order)
		if err != nil {
			return 0, err
		}
		sum += len(result)
	}
	return sum, nil
}

// serveShop is a process of the shop in Go. Its argument is its role.
func serveShop(args []string) (err error) {
	ctx, role := context.Background(), args[0]
	s := shop{dir: os.Getenv("SHOP_DIR"), name: os.Getenv("SHOP_NAME")}
	if s.ledger, err = os.OpenFile(filepath.Join(s.dir, "ledger"), os.O_APPEND|os.O_WRONLY, 0); err != nil {
		return err
	}
	app, err := pawl.Open(ctx, os.Getenv("PAWL_ENGINE"), pawl.Config{App: os.Getenv("PAWL_APP"), Component: s.name})
	if err != nil {
		return err
	}
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 5 * time.Minute})
	if role != front {
		pawl.RegisterWorkflow(app, orders, s.fulfill)
	}
	terminated, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	switch role {
	case check:
		return errors.Join(app.Check(ctx), app.Close())
	case longCheck:
		for err == nil && terminated.Err() == nil {
			err = app.Check(ctx)
			fmt.Fprintln(os.Stdout, "checked")
		}
		return errors.Join(err, app.Close())
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", filepath.Join(s.dir, s.name+".sock"))
	if err != nil {
		return err
	}
	context.AfterFunc(terminated, func() { listener.Close() })
	serving, served := context.WithCancel(ctx)
	go func() {
		defer served()
		takeOrders(app.Context(ctx), listener)
	}()
	return app.Run(serving)
}

// takeOrders returns when the listener is closed and all orders are answered.
func takeOrders(ctx context.Context, listener net.Listener) {
	var answering sync.WaitGroup
	defer answering.Wait()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		answering.Go(func() {
			defer conn.Close()
			var o order
			if _, err := fmt.Fscanln(conn, &o.ID, &o.Bytes, &o.Gate); err != nil {
				return // the platform's probe sends nothing
			}
			if sum, err := orders.Start(ctx, o.ID, purchase{o, text(o.Bytes)}).Wait(ctx); err != nil {
				fmt.Fprintln(conn, err)
			} else {
				fmt.Fprintln(conn, sum)
			}
		})
	}
}
