package orders

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestStatusesOfPartners(t *testing.T) {
	for status, again := range map[int]bool{http.StatusPaymentRequired: false, http.StatusConflict: true, http.StatusTooManyRequests: true, http.StatusBadGateway: true} {
		bank := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		if _, err := Partners(bank.URL).Post(t.Context(), "/charges", "key", nil); err == nil || pawl.Temporary(err) != again {
			t.Errorf("after the status %d: %v, want another try: %t", status, err, again)
		}
		bank.Close()
	}
}
