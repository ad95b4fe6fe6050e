//go:build packages

package sdk

import (
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const bookingsJar = "java -jar target/bookings-1.jar"

// testJavaToolchains builds an application of Spring and JPA with Maven, whose Surefire runs the tests in two JVMs.
func testJavaToolchains(t *testing.T, packages, version string) {
	s := newShop(newJavaProject(t))
	defer s.sh("rm -rf ~/.m2/repository/io/github/pawl-go/*/" + version)
	s.copyBookings("java")
	s.env = append(s.env, "SPRING_DATASOURCE_URL=jdbc:postgresql://"+s.server.Addr()+"/postgres?user=postgres", "PAWL_OUTBOX="+s.server.URL())
	maven := "mvn -B -ntp -Dpawl.sdk=" + version + " -Dpawl.repository=" + packages + "/maven "
	s.sh(maven + "package -DskipTests")

	// This row is real work too. It waits in the outbox until the last server relays it.
	run(t, "", nil, rig.Pawl(t), "database", "create", s.server.URL())
	s.exec(`INSERT INTO pawl_outbox (type, id, method, input) VALUES ('booking', 'queued', '@workflow', '0')`)
	s.booksCorrectly("env PAWL_OUTBOX= "+bookingsJar, maven+"surefire:test")
	s.chargesEachInvoice()
}

// chargesEachInvoice issues each invoice three times, so that a unique constraint rolls two of its rows back.
func (s shop) chargesEachInvoice() {
	var bank *ledger
	s.project, bank = s.inProduction()
	s.exec("DROP TABLE pawl_transactions")
	app, base := s.listen(bookingsJar + " >bookings.log")
	newReader(s.project).expect("grep -c 'Payment uses transact, and its database lacks the table pawl_transactions' bookings.log", "1")
	run(s.T, "", nil, rig.Pawl(s), "database", "create", s.server.URL())
	if got := s.request("POST", base+"/invoices/inside/inside"); got != "500" {
		s.Fatalf("a start inside the transaction gets the answer %s", got)
	}
	for _, way := range []string{"listener", "outbox"} {
		for _, want := range []string{"200", "409", "409"} {
			if got := s.request("POST", base+"/invoices/"+way+"/"+way); got != want {
				s.Fatalf("the invoice %s gets the answer %s, want %s", way, got, want)
			}
		}
	}
	s.await("count(*) = 2 FROM pawl_transactions") // each payment ends with a transaction
	s.await("count(*) = 2 FROM invoice WHERE paid")
	bank.await("charges/queued")
	bank.has("charges/listener", "charges/outbox", "charges/queued")
	app.Apply(system.Terminate)
	app.Wait()
	s.sh("grep -q 'the start is inside a transaction' bookings.log")
}
