//go:build packages

package sdk

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// springGates holds the commits of reservations at the lock 1, and those of payments at the lock 2.
const springGates = `
	CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(TG_ARGV[0]::int); RETURN NULL; END';
	CREATE CONSTRAINT TRIGGER gate AFTER UPDATE ON product INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate(1);
	CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON payment INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate(2);
	SELECT pg_advisory_lock(1), pg_advisory_lock(2)`

const springBooks = `format('%s paid, %s declined, %s payments, %s in stock, %s cents',
	count(*) FILTER (WHERE status = 'paid'), count(*) FILTER (WHERE status = 'declined'),
	(SELECT count(*) FROM payment), (SELECT stock FROM product), (SELECT sum(cents) FROM account)) FROM purchase`

// testSpringData runs the starter's tests of transactions inside examples/spring-data. Then it kills that application
// during a commit of each kind. PostgreSQL completes those commits, and Pawl does not learn of them.
func testSpringData(t *testing.T, packages, version string) {
	server := rig.Postgres(t, "", "fsync=off")
	db, err := pgx.Connect(t.Context(), server.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	s := springShop{newJavaProject(t), db}
	run(t, "", nil, rig.Pawl(t), "database", "create", server.URL())
	s.env = append(s.env, "PAWL_SUSPEND_AFTER=0", "SPRING_DATASOURCE_URL=jdbc:postgresql://"+server.Addr()+"/postgres?user=postgres")
	s.copyExample("spring-data")
	s.sh("mkdir -p src/test && cp -R " + filepath.Join(rig.Root(t), "sdk/java/spring/jpa") + " src/test/java")
	s.mavenPackage(packages, version, 10)

	s.exec(springGates)
	s.env = append(s.env, "PAWL_OUTBOX="+server.URL())
	app, base := s.open()
	for i := range 40 {
		customer := []string{"ann", "ann", "ann", "bob", "nobody"}[i%5] // the purchase of nobody is rolled back behind its tell
		got := s.request("PUT", fmt.Sprintf("%s/purchases/%d?product=book&customer=%s", base, i, customer))
		if (got == "202") == (customer == "nobody") {
			t.Fatalf("the purchase of %s gets the answer %s", customer, got)
		}
	}
	for _, lock := range []string{"1", "2"} {
		s.await("count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = " + lock)
		app.Apply(system.KillGroup)
		app.Wait()
		s.exec("SELECT pg_advisory_unlock(" + lock + ")")
		app, base = s.open()
	}
	s.await("count(*) = 0 FROM purchase WHERE status = 'placed'")
	s.settle()
	var books string
	if err := db.QueryRow(t.Context(), "SELECT "+springBooks).Scan(&books); books != "24 paid, 8 declined, 24 payments, 976 in stock, 971200 cents" {
		t.Errorf("the books have %s (%v)", books, err)
	}
	if got := s.request("GET", base+"/purchases/3"); !strings.HasSuffix(got, "declined") {
		t.Errorf("the status of a purchase of bob is %s", got)
	}
}

// springShop is examples/spring-data with its database.
type springShop struct {
	*project
	db *pgx.Conn
}

// open starts the application, with a connection for each transaction that waits at a gate.
func (s springShop) open() (app *rig.Process, base string) {
	port, err := ports.Free(1)
	if err != nil {
		s.Fatal(err)
	}
	app = s.start(fmt.Sprint("java -jar target/orders-1.jar --spring.datasource.hikari.maximum-pool-size=40 --server.port=", port))
	app.Line("Started Orders")
	return app, fmt.Sprint("http://127.0.0.1:", port)
}

func (s springShop) exec(statements string) {
	if _, err := s.db.Exec(s.Context(), statements); err != nil {
		s.Fatal(err)
	}
}

// await waits for a condition in SQL.
func (s springShop) await(condition string) {
	ctx, cancel := context.WithTimeout(s.Context(), rig.Patience)
	defer cancel()
	for holds := false; !holds; <-time.After(20 * time.Millisecond) {
		if err := s.db.QueryRow(ctx, "SELECT "+condition).Scan(&holds); err != nil {
			s.Fatalf("wait for %s: %v", condition, err)
		}
	}
}

// settle waits until Pawl has no open run, since a run may still try a transaction that has committed.
func (s springShop) settle() {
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
