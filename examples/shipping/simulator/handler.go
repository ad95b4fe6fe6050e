package simulator

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// Handler returns the routes /works, /check, /finish and /events for a plan of pawl chaos, and
// /feed?since=SECONDS for the page.
func (s *Simulator) Handler() *http.ServeMux {
	mux := http.NewServeMux()
	route := func(pattern string, f func(*http.Request) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			out, err := f(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(out) // the client has left
		})
	}
	route("GET /works", func(r *http.Request) (any, error) { return true, s.works(r.Context()) })
	route("GET /check", func(*http.Request) (any, error) { return s.findings(s.pass(0)) })
	route("GET /finish", func(r *http.Request) (any, error) { return s.findings(s.finish(r.Context())) })
	route("POST /events", func(r *http.Request) (any, error) {
		var e chaos.Event
		err := json.NewDecoder(http.MaxBytesReader(nil, r.Body, 1<<16)).Decode(&e)
		if err == nil {
			s.hear(e)
		}
		return true, err
	})
	route("GET /feed", func(r *http.Request) (any, error) {
		since, _ := strconv.ParseFloat(r.FormValue("since"), 64) // without it, all answers are sent
		return s.feed(since), nil
	})
	return mux
}

func (s *Simulator) findings(err error) (chaos.Findings, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.scene.latencies()
	f.Invariants = s.invariants(time.Now())
	return f, err
}

// Result returns the failures that pawl chaos has measured so far, and the invariants.
func (s *Simulator) Result() chaos.Result {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	return chaos.Result{
		Name: "This run so far", Seed: s.cfg.Seed, Began: s.scene.began, Seconds: int(s.scene.seconds(now)), Machine: "this one",
		Calm: s.scene.calm(), Invariants: s.invariants(now), Failures: slices.Clone(s.scene.measured),
	}
}

// invariants adds the violations that no audit can see, since it waits too. mu is held.
func (s *Simulator) invariants(now time.Time) []chaos.Invariant {
	if now.Sub(s.dayBegan) > s.cfg.Day+standstill {
		s.books.breaks(calendar, "The calendar has stood still on day %d.", s.books.day)
	}
	if open := s.books.open(); len(open) > 0 && now.Sub(open[0].sent) > standstill {
		s.books.breaks(orders, "Order %s has had no answer for %v.", open[0].Reference, standstill)
	}
	return slices.Clone(s.books.invariants[:])
}

func (s *Simulator) hear(e chaos.Event) {
	if e.Phase == chaos.Coming && s.cfg.Provoke {
		s.provoke()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch f := s.scene.ongoing(); {
	case e.Phase == chaos.Failed:
		s.scene.fail(e, s.books.open())
	case e.Phase == chaos.Works && f != nil:
		f.Again = s.scene.seconds(e.At)
	case e.Phase == chaos.Back:
		clear(s.scene.down)
	case e.Failure != nil:
		s.scene.measured = append(s.scene.measured, *e.Failure)
	}
}

// provoke keeps orders going during the time in which the failure comes.
func (s *Simulator) provoke() {
	s.mu.Lock()
	if time.Since(s.dayBegan) > s.cfg.Day/3 && len(s.soon) == 0 {
		s.soon <- struct{}{}
	}
	s.mu.Unlock()
	s.anomaly()
	s.loops.Go(func() {
		for range 4 {
			s.order(0)
			time.Sleep(5 * time.Millisecond)
		}
	})
}
