package ordersrun

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver "pgx"

	_ "github.com/pawl-go/pawl/engine/kafka"    // a scheme of the engine
	_ "github.com/pawl-go/pawl/engine/postgres" // a scheme of the engine
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// Roles are the processes of the ordeal, for spawn.Main. Their arguments begin with the URL of the
// database and their own address.
var Roles = spawn.Roles{"replica": role(replica), "partners": role(partners), "closed": role(closed)}

// role returns a process with a database and a listener.
func role(run func(context.Context, *sql.DB, net.Listener, []string) error) func([]string) error {
	return crash.Role(func(ctx context.Context, args []string) error {
		db, err := open(args[0])
		if err != nil {
			return err
		}
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", args[1])
		if err != nil {
			return err
		}
		return run(ctx, db, l, args[2:])
	})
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
