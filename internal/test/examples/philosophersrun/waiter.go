package philosophersrun

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
)

// meal is the message of a philosopher to the waiter.
type meal struct {
	Who   string   `json:"who"`
	Forks []string `json:"forks"`
	Meal  int      `json:"meal"` // 1 is the first
}

// waiter records which philosopher eats with which forks, in a process that is not
// killed. Messages of a killed process may arrive late, or twice: once a meal has
// ended, the waiter ignores later messages about it.
type waiter struct {
	mu     sync.Mutex
	hands  map[string]string // the philosopher that eats with a fork, by fork
	ended  map[string]int    // the last meal that has ended, by philosopher
	again  int               // number of meals that began again, after a crash
	wrong  []string          // violations
	served func()            // called for each meal that ends
}

func newWaiter(served func()) *waiter {
	return &waiter{hands: map[string]string{}, ended: map[string]int{}, served: served}
}

// ServeHTTP handles POST /begins and POST /ends.
func (w *waiter) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	var m meal
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		http.Error(out, err.Error(), http.StatusBadRequest) // the sender was killed while it was sending
		return
	}
	switch r.URL.Path {
	case "/begins":
		w.begins(m)
	case "/ends":
		w.ends(m)
	default:
		http.NotFound(out, r)
	}
}

func (w *waiter) begins(m meal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := w.ended[m.Who]
	switch {
	case m.Meal <= last:
		w.again++
		return
	case m.Meal > last+1:
		w.wrong = append(w.wrong, fmt.Sprintf("%s begins meal %d after meal %d", m.Who, m.Meal, last))
	}
	if len(m.Forks) > 0 && w.hands[m.Forks[0]] == m.Who {
		w.again++
	}
	for _, f := range m.Forks {
		if holder := w.hands[f]; holder != "" && holder != m.Who {
			w.wrong = append(w.wrong, fmt.Sprintf("%s eats with fork %s, which %s is using", m.Who, f, holder))
			continue
		}
		w.hands[f] = m.Who
	}
}

func (w *waiter) ends(m meal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if m.Meal <= w.ended[m.Who] {
		return
	}
	w.ended[m.Who] = m.Meal
	for _, f := range m.Forks {
		if w.hands[f] == m.Who {
			delete(w.hands, f)
		}
	}
	w.served()
}

// repeats returns the number of meals that began again.
func (w *waiter) repeats() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.again
}

// complaints returns the violations, and the guests that have not ended all their
// meals.
func (w *waiter) complaints(guests []string, meals int) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := slices.Clone(w.wrong)
	for _, g := range guests {
		if w.ended[g] != meals {
			all = append(all, fmt.Sprintf("the waiter saw %s eat %d meals, not %d", g, w.ended[g], meals))
		}
	}
	return all
}
