//go:build packages

package sdk

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// shopGates holds the commits of reservations at the lock 1, and those of payments at the lock 2.
const shopGates = `
	CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(TG_ARGV[0]::int); RETURN NULL; END';
	CREATE CONSTRAINT TRIGGER gate AFTER UPDATE ON product INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate(1);
	CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON payment INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate(2);
	SELECT pg_advisory_lock(1), pg_advisory_lock(2)`

const shopBooks = `format('%s paid, %s declined, %s payments, %s in stock, %s cents',
	count(*) FILTER (WHERE status = 'paid'), count(*) FILTER (WHERE status = 'declined'),
	(SELECT count(*) FROM payment), (SELECT stock FROM product), (SELECT sum(cents) FROM account)) FROM purchase`

// shop is an example with purchases, and its database.
type shop struct {
	*project
	server *servers.Postgres
	db     *pgx.Conn
}

func newShop(p *project) shop {
	server := rig.Postgres(p.T, "", "fsync=off")
	db, err := pgx.Connect(p.Context(), server.URL())
	if err != nil {
		p.Fatal(err)
	}
	p.Cleanup(func() { _ = db.Close(p.Context()) })
	p.env = append(p.env, "PAWL_SUSPEND_AFTER=0")
	return shop{p, server, db}
}

// keepsBooks kills the application of a command during a commit of each kind. PostgreSQL completes those commits, and
// Pawl does not learn of them. The application needs a connection for each of the 32 transactions that wait at a gate.
func (s shop) keepsBooks(command string) {
	s.exec(shopGates)
	app, base := s.listen(command)
	for i := range 40 {
		customer := []string{"ann", "ann", "ann", "bob", "nobody"}[i%5] // for the customer "nobody", the shop writes its outbox row and then rolls back
		got := s.request("PUT", fmt.Sprintf("%s/purchases/%d?product=book&customer=%s", base, i, customer))
		if (got == "202") == (customer == "nobody") || strings.HasPrefix(got, "5") {
			s.Fatalf("the purchase of %s gets the answer %s", customer, got)
		}
	}
	for _, lock := range []string{"1", "2"} {
		s.await("count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = " + lock)
		app.Apply(system.KillGroup)
		app.Wait()
		s.exec("SELECT pg_advisory_unlock(" + lock + ")")
		app, base = s.listen(command)
	}
	s.await("count(*) = 0 FROM purchase WHERE status = 'placed'")
	if got := s.request("GET", base+"/purchases/3"); !strings.HasSuffix(got, "declined") {
		s.Errorf("the status of a purchase of bob is %s", got)
	}
	s.settle()
	var books string
	if err := s.db.QueryRow(s.Context(), "SELECT "+shopBooks).Scan(&books); books != "24 paid, 8 declined, 24 payments, 976 in stock, 971200 cents" {
		s.Errorf("the books have %s (%v)", books, err)
	}
}

func (s shop) exec(statements string) {
	if _, err := s.db.Exec(s.Context(), statements); err != nil {
		s.Fatal(err)
	}
}

// await waits for a condition in SQL.
func (s shop) await(condition string) {
	ctx, cancel := context.WithTimeout(s.Context(), rig.Patience)
	defer cancel()
	for holds := false; !holds; <-time.After(20 * time.Millisecond) {
		if err := s.db.QueryRow(ctx, "SELECT "+condition).Scan(&holds); err != nil {
			s.Fatalf("wait for %s: %v", condition, err)
		}
	}
}

// settle waits until Pawl has no open run, since a run may still try a transaction that has committed.
func (s shop) settle() {
	api, err := client.Open(filepath.Join(s.dir, "data"))
	if err != nil {
		s.Fatal(err)
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(s.Context(), rig.Patience)
	defer cancel()
	for open := true; open; <-time.After(20 * time.Millisecond) {
		open = false
		for in, err := range api.Invocations(ctx, client.Filter{Type: "Checkout", Status: "queued,running,waiting,retrying,parked"}, 100) {
			if open = true; err != nil || in.Status == "parked" {
				s.Fatalf("a run does not end: %+v, %v", in, err)
			}
		}
	}
}
