package doctor

import (
	"crypto/x509"
	"testing"
	"time"
)

func TestDoctorWarnsBeforeACertificateExpires(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		life, left time.Duration
		ok         bool
	}{{365 * day, 31 * day, true}, {365 * day, day, false}, {6 * day, 3 * day, true}, {6 * day, day, false}} {
		end := earliest.Add(c.left)
		if f := examineCertificate(&x509.Certificate{NotBefore: end.Add(-c.life), NotAfter: end}, earliest); f.OK != c.ok {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}
