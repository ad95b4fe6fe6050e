//go:build packages

package endings

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// latency is the time that a slow charge takes, also if its client has gone.
const latency = 400 * time.Millisecond

// bank notes the key of each request, and answers a charge with the next ending of the order's script.
type bank struct {
	proceed chan struct{} // lets a held charge continue

	mu      sync.Mutex
	scripts map[string][]string    // by order; the last ending repeats
	keys    map[[2]string][]string // by order and verb
	working map[string]int         // the charges that have not landed, by order
}

func newBank() *bank {
	return &bank{proceed: make(chan struct{}), scripts: map[string][]string{}, keys: map[[2]string][]string{}, working: map[string]int{}}
}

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
	case "429": // its key is the wait
		w.Header().Set("Retry-After", r.FormValue("key"))
		w.WriteHeader(http.StatusTooManyRequests)
	case "503":
		w.WriteHeader(http.StatusServiceUnavailable)
	case "charge":
		fmt.Fprint(w, b.charge(r.FormValue("order"), r.FormValue("key")))
	default:
		fmt.Fprint(w, b.note(r.FormValue("order"), verb, r.FormValue("key")))
	}
}

func (b *bank) charge(order, key string) (ending string) {
	b.work(order, 1)
	defer b.work(order, -1)
	ending, isHeld := strings.CutPrefix(b.note(order, "charge", key), "held ")
	if isHeld {
		<-b.proceed
	}
	ending, isSlow := strings.CutPrefix(ending, "slow ")
	if isHeld || isSlow {
		time.Sleep(latency) //nolint:forbidigo // the bank is slow
	}
	return ending
}

func (b *bank) work(order string, charges int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.working[order] += charges
}

func (b *bank) note(order, verb, key string) (ending string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if verb == "refund" && b.working[order] > 0 {
		verb = "refund of nothing"
	}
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
