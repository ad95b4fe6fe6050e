//go:build packages

package sdk

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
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
	for _, way := range []string{"inside", "listener", "outbox"} {
		for _, want := range []string{"200", "409", "409"} {
			if got := s.request("POST", base+"/invoices/"+way+"/"+way); got != want {
				s.Fatalf("the invoice %s gets the answer %s, want %s", way, got, want)
			}
		}
	}
	s.await("count(*) = 5 FROM pawl_transactions") // each payment ends with a transaction
	s.await("count(*) = 3 FROM invoice WHERE paid")
	bank.await("charges/queued")
	bank.has("charges/inside", "charges/inside", "charges/inside", "charges/listener", "charges/outbox", "charges/queued")
	app.Apply(system.Terminate)
	app.Wait()

	source := strings.Split(s.read(filepath.Join(s.dir, "src/main/java/bookings/Billing.java")), "\n")
	mistake := fmt.Sprint("Billing.java:", 1+slices.IndexFunc(source, func(line string) bool { return strings.Contains(line, "// the mistake") }))
	warnings := regexp.MustCompile(`(\S+): the \w+ is sent inside a transaction.*`).FindAllStringSubmatch(s.sh("cat bookings.log"), -1)
	if len(warnings) != 1 || warnings[0][1] != mistake {
		s.Errorf("the warnings are %q, want one for %s", warnings, mistake)
	}
}
