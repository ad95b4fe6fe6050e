package ordersrun

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"sync/atomic"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver "pgx"

	_ "github.com/pawl-go/pawl/engine/postgres" // the scheme of the engine
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/httpapi/web"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// Roles are the processes of the ordeal, for spawn.Main. Their arguments begin with the URL of the
// database and their own address.
var Roles = spawn.Roles{"replica": role(replica), "partners": role(partners)}

// role returns a process that runs until its input is closed.
func role(run func(context.Context, *sql.DB, net.Listener, []string) error) func([]string) error {
	return func(args []string) error {
		ctx, stop := context.WithCancel(context.Background())
		defer stop()
		go func() { _, _ = io.Copy(io.Discard, os.Stdin); stop() }()
		db, err := open(args[0])
		if err != nil {
			return err
		}
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", args[1])
		if err != nil {
			return err
		}
		return run(ctx, db, l, args[2:])
	}
}

func open(database string) (*sql.DB, error) {
	db, err := sql.Open("pgx", database)
	if err == nil {
		db.SetMaxOpenConns(6)
		db.SetMaxIdleConns(6)
	}
	return db, err
}

// replica runs the shop. Its arguments are the engine and the settings.
func replica(ctx context.Context, db *sql.DB, l net.Listener, args []string) error {
	shop := orders.Shop{URL: "http://" + l.Addr().String(), Partners: new(orders.Partners)}
	if err := json.Unmarshal([]byte(args[1]), &shop); err != nil {
		return err
	}
	return shop.Run(ctx, args[0], db, l)
}

// partnersSchema holds all that the partners have done, once for each key, and their mishaps.
const partnersSchema = `CREATE TABLE done (
	what text, key text, body jsonb, id text GENERATED ALWAYS AS (body->>'Order') STORED, PRIMARY KEY (what, key));
	CREATE INDEX ON done (id);
	CREATE TABLE mishaps (what text)`

// partners runs the bank and the mail service. A charge counts unless its key has a refund,
// whichever comes first.
func partners(ctx context.Context, db *sql.DB, l net.Listener, _ []string) error {
	server := web.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		what := r.URL.Path[1:]
		body, _ := io.ReadAll(r.Body) // the database rejects a part
		if what == "charges" && bytes.Contains(body, []byte(`"broke"`)) {
			http.Error(w, "the card is declined", http.StatusPaymentRequired)
			return
		}
		if _, err := db.ExecContext(ctx, `INSERT INTO done (what, key, body) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`,
			what, r.Header.Get("Idempotency-Key"), string(body)); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		misbehave(w, r, func(mishap string) { _, _ = db.ExecContext(ctx, `INSERT INTO mishaps VALUES ($1)`, mishap) })
	}), web.Config{})
	<-ctx.Done()
	return server.Close()
}

// misbehave spoils the answers to some of the requests that are done.
func misbehave(w http.ResponseWriter, r *http.Request, note func(string)) {
	switch luck := rand.IntN(100); {
	case luck < 8:
		note("failed")
		w.WriteHeader(http.StatusInternalServerError)
	case luck < 10:
		note("hung")
		<-r.Context().Done()
	case luck < 13 && r.URL.Path == "/charges":
		note("died after charging")
		os.Exit(1)
	}
}

// service is a process that is started again whenever it has ended.
type service struct {
	addr    string
	running atomic.Pointer[spawn.Child]
}

// keep keeps the service running until ctx ends.
func (s *service) keep(ctx context.Context, log io.Writer, command func() *exec.Cmd) {
	for pause(ctx, 50*time.Millisecond) {
		cmd := command()
		cmd.Stderr = log
		p, err := spawn.StartChild(cmd)
		if err == nil {
			s.running.Store(p)
			err = p.Wait()
		}
		fmt.Fprintln(log, "the process at", s.addr, "has ended:", err)
	}
}

// replace ends the process, once it answers, and waits until the next one does.
func (s *service) replace(ctx context.Context, end func(*spawn.Child) error) error {
	up := func(not *spawn.Child) error {
		return insist(ctx, func() error {
			if p := s.running.Load(); p == nil || p == not {
				return errors.New("no process has started")
			}
			return request(ctx, http.MethodGet, "http://"+s.addr+"/orders/none", nil)
		})
	}
	if err := up(nil); err != nil {
		return err
	}
	old := s.running.Load()
	_ = end(old) // it may have ended by itself
	return up(old)
}
