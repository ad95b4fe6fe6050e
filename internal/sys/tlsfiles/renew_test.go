package tlsfiles_test

import (
	"os"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

// Both sides begin with a certificate that the other rejects.
func TestCertificatesAreRenewedWithoutARestart(t *testing.T) {
	old, ca := tlstest.New(t, "old"), tlstest.New(t, "new")
	ofServer, ofClient := old.Pair(t, "server"), old.Pair(t, "client")
	server, _ := tlsfiles.Server(ofServer, ca.Authority())
	client, _ := tlsfiles.Client("localhost", ca.Authority(), ofClient)
	if _, err := talk(t, server, client); err == nil {
		t.Fatal("the old certificates are accepted")
	}
	for _, own := range []tlsfiles.Pair{ofServer, ofClient} {
		renewed := ca.Pair(t, "renewed")
		os.Rename(renewed.Cert, own.Cert)
		os.Rename(renewed.Key, own.Key)
	}
	for _, files := range []string{"renewed", "half written"} {
		if serverErr, clientErr := talk(t, server, client); serverErr != nil || clientErr != nil {
			t.Errorf("%s: %v, %v", files, serverErr, clientErr)
		}
		os.Rename(old.Pair(t, "next").Cert, ofServer.Cert)
	}
}
