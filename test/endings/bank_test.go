//go:build packages

package endings

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
)

// bank notes the key of each request, and answers a charge with the next ending of the order's script.
type bank struct {
	mu      sync.Mutex
	scripts map[string][]string    // by order; the last ending repeats
	keys    map[[2]string][]string // by order and verb
}

func newBank() *bank { return &bank{scripts: map[string][]string{}, keys: map[[2]string][]string{}} }

func (b *bank) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch verb := r.URL.Path[1:]; verb {
	case "hang":
		<-r.Context().Done()
	case "drop":
		panic(http.ErrAbortHandler)
	case "garble":
		conn, _, _ := http.NewResponseController(w).Hijack()
		fmt.Fprint(conn, "HTTP/1.1 two hundred\r\n\r\n")
		conn.Close()
	case "402":
		w.WriteHeader(http.StatusPaymentRequired)
	case "503":
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		fmt.Fprint(w, b.note(r.FormValue("order"), verb, r.FormValue("key")))
	}
}

func (b *bank) note(order, verb, key string) (ending string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.keys[[2]string{order, verb}] = append(b.keys[[2]string{order, verb}], key)
	script := b.scripts[order]
	if verb == "charge" && len(script) > 1 {
		b.scripts[order] = script[1:]
	}
	return script[0]
}

func (b *bank) answer(order string, script ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.scripts[order] = script
}

func (b *bank) received(order, verb string) (keys []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.keys[[2]string{order, verb}])
}
