package doctor

import (
	"crypto/x509"
	"fmt"
	"time"
)

// examineCertificate warns 30 days before a certificate expires, or in the last quarter of a shorter life.
func examineCertificate(c *x509.Certificate, now time.Time) finding {
	says := fmt.Sprintf("%s expires at %s", c.Subject, c.NotAfter.UTC().Format(time.RFC3339))
	if c.NotAfter.Sub(now) < min(30*24*time.Hour, c.NotAfter.Sub(c.NotBefore)/4) {
		return finding{"certificate", false, says + ": renew it. A server reads --tls-cert and --tls-key again; a new authority needs a restart"}
	}
	return finding{"certificate", true, says}
}
