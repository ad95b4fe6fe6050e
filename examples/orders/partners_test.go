package orders

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestStatusesOfPartners(t *testing.T) {
	for status, again := range map[int]bool{http.StatusPaymentRequired: false, http.StatusConflict: true, http.StatusTooManyRequests: true, http.StatusBadGateway: true} {
		bank := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		if _, err := Partners(bank.URL).Post(t.Context(), "/charges", "key", nil); err == nil || errors.Is(err, ErrDeclined) == again {
			t.Errorf("after the status %d: %v, want another try: %t", status, err, again)
		}
		bank.Close()
	}
}
