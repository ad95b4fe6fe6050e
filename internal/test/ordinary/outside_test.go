//go:build packages

package ordinary_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// deletionTime is how long the world takes to delete a server that has a network, so that an undo which does not wait
// for that overtakes the deletion.
const deletionTime = 200 * time.Millisecond

// outside serves the worlds of lives, and the code of each release, to the players.
type outside struct {
	url   string
	lives []*lives.Life
	// cuts yields the release of a player whose request was carried out, and gets no answer: see cutAfter.
	cuts chan int

	mu       sync.Mutex
	worlds   map[string]*lives.World // by the names of the lives
	requests int
	cutAt    int
}

func newOutside(t *testing.T, all []*lives.Life, worlds map[string]*lives.World) *outside {
	o := &outside{lives: all, worlds: worlds, cuts: make(chan int, lives.Tour)}
	for _, l := range all {
		if worlds[l.Name] == nil {
			worlds[l.Name] = lives.NewWorld()
		}
	}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /{release}", func(w http.ResponseWriter, r *http.Request) {
		if err := json.NewEncoder(w).Encode(lives.Programs(all, releaseOf(r))); err != nil {
			t.Error(err)
		}
	})
	routes.HandleFunc("POST /{release}", o.serveRequest)
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	o.url = server.URL
	return o
}

func releaseOf(r *http.Request) int {
	release, _ := strconv.Atoi(r.PathValue("release"))
	return release
}

func (o *outside) serveRequest(w http.ResponseWriter, r *http.Request) {
	var order lives.Order
	var key string
	text, _ := io.ReadAll(r.Body)
	if _, err := fmt.Sscan(string(text), &order.Deed, &order.What, &order.Sum, &key); err != nil {
		panic(http.ErrAbortHandler) // a kill has cut the request off
	}
	life := o.lives[slices.IndexFunc(o.lives, func(l *lives.Life) bool { return l.Name == lives.NameOf(order.What) })]
	var slow, accepted, cut, fails bool
	o.with(order.What, func(world *lives.World) { slow = order.Deed == lives.TakeBack && world.HasNetwork(order.What) })
	if slow {
		<-time.After(deletionTime)
	}
	o.with(order.What, func(world *lives.World) {
		o.requests++
		if world.InOutage(order, key) {
			accepted, fails = true, true
			return
		}
		isNew := world.Keys[key].Deed != order.Deed
		accepted, cut = world.Request(order, key), o.requests == o.cutAt
		world.NoteWaivers(life, releaseOf(r), order)
		if fails = accepted && isNew && life.FailsAfter(order); fails {
			world.Note("the answer is a 503")
		}
		if cut {
			world.Note("the answer is lost, and the player is killed")
			o.cuts <- releaseOf(r)
		}
	})
	if cut {
		<-r.Context().Done()
	} else if !accepted {
		w.WriteHeader(http.StatusPaymentRequired)
	} else if fails {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	fmt.Fprint(w, order.What)
}

// with calls f with the world to which an id belongs.
func (o *outside) with(id string, f func(*lives.World)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f(o.worlds[lives.NameOf(id)])
}

func (o *outside) note(id, format string, args ...any) {
	o.with(id, func(w *lives.World) { w.Note(format, args...) })
}

func (o *outside) requestCount() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.requests
}

// cutAfter withholds the answer to one request, after so many others. A negative number withholds none.
func (o *outside) cutAfter(requests int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cutAt = o.requests + requests + 1
}
