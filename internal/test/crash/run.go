package crash

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

// Run configures the kills of a job.
type Run struct {
	Job      Job           // the run sets From
	Kills    int           // number of kills
	Seed     uint64        // seed for the times of the kills
	Early    float64       // share of kills while the program opens
	Patience time.Duration // maximum time without an event; default 30 s
	Watch    func(Moment)  // called after every event; may be nil

	// Next returns the next life, for the given job; nil stands for Start.
	Next func(context.Context, Job) (*Life, error)
	// Fenced reports whether a life has ended because another host has taken its place.
	// Then the run continues with the next one. If it is nil, the run fails.
	Fenced func(error) bool
}

// Moment is the state of a run at an event.
type Moment struct {
	Event
	Elapsed  time.Duration
	Answered int    // number of units
	InFlight int    // number of units sent by this life without an answer
	Kills    []Kill // so far; the Recovery of the last one may not be known yet
	Host     string // name of the life, if it has one
}

// The kinds of events that the run adds to those of the child.
const (
	Killed  = "killed"  // the child is dead
	Started = "started" // a life has begun
	Fenced  = "fenced"  // a life has ended because another host has taken its place
)

// Kill is one kill of a run. A [Cast] sets only At, Answered, and Host, to the name of the victim.
type Kill struct {
	Life     int           `json:"life"`                // number of the life that it ended, from 1
	Host     string        `json:"host,omitempty"`      // the name of that life
	NextHost string        `json:"next_host,omitempty"` // name of the life that returned the first new answer
	At       time.Duration `json:"at_ns"`               // since the run began
	Answered int           `json:"answered"`            // number of units answered by then
	InFlight int           `json:"in_flight"`           // number of units sent by that life without an answer
	Early    bool          `json:"early"`               // the kill happened while the program opened
	Resumed  int           `json:"resumed"`             // number of attempts that later lives began again
	// Recovery is the time from the start of the next life to its first new answer; 0
	// if that life was killed before.
	Recovery time.Duration `json:"recovery_ns"`
}

// Result holds the counts of a run. It contains nothing about the state.
type Result struct {
	Kills    []Kill        `json:"kills"`
	Fenced   int           `json:"fenced"` // number of lives that ended because another host had taken their place
	Answered int           `json:"answered"`
	Elapsed  time.Duration `json:"elapsed_ns"`
}

// Do runs the job through all kills until its end. It returns an error if a child ends
// by itself, sends no event for too long, or reports the end too early.
func (r Run) Do(ctx context.Context) (*Result, error) {
	if r.Patience == 0 {
		r.Patience = 30 * time.Second
	}
	if r.Next == nil {
		r.Next = Start
	}
	s := &state{
		Run:    r,
		rand:   rand.New(rand.NewPCG(r.Seed, 0x9e3779b97f4a7c15)),
		began:  time.Now(),
		known:  make([]bool, r.Job.Units),
		result: &Result{},
	}
	s.points = points(s.rand, r.Kills, r.Job.Units)
	for {
		over, err := s.live(ctx)
		s.result.Elapsed = time.Since(s.began)
		if err != nil {
			return s.result, fmt.Errorf("life %d of run with seed %d: %w", s.lives, r.Seed, err)
		}
		if over {
			return s.result, nil
		}
	}
}

// mostFenced is the maximum number of fenced lives in a run.
const mostFenced = 3

// state is the state of a run.
type state struct {
	Run
	rand   *rand.Rand
	began  time.Time
	points []int  // numbers of answered units at which the kills are due
	known  []bool // units that are answered
	low    int    // the lowest unit without an answer
	lives  int
	result *Result

	// The following fields belong to the current life.
	name    string // name of its host
	started time.Time
	flying  map[int]bool
	fresh   bool // it has returned a new answer
}

// live runs one life, until it is killed or all work is complete.
func (s *state) live(ctx context.Context) (over bool, err error) {
	s.lives++
	s.flying, s.fresh, s.started = map[int]bool{}, false, time.Now()
	job := s.Job
	job.From = s.low
	life, err := s.Next(ctx, job)
	if err != nil {
		return false, err
	}
	s.name = life.Name
	s.tell(Event{Kind: Started})
	over, killed, err := s.follow(ctx, life)
	for e := range life.Events { // lines written before it died are valid
		s.take(e)
	}
	ended := life.Wait()
	switch {
	case err != nil:
		return false, errors.Join(err, ended)
	case killed && life.raced(): // the exit status of a killed process does not show it
		return false, errors.Join(errors.New("the race detector found something before the kill"), ended)
	case killed:
		s.tell(Event{Kind: Killed})
		return false, nil
	case over:
		return true, ended
	case s.Run.Fenced != nil && s.result.Fenced < mostFenced && s.Run.Fenced(ended):
		s.result.Fenced++
		s.tell(Event{Kind: Fenced})
		return false, nil
	default:
		return false, errors.Join(errors.New("child ended before its work"), ended)
	}
}

// follow handles the events of a life until it has ended or is killed.
func (s *state) follow(ctx context.Context, life *Life) (over, killed bool, err error) {
	patience := time.NewTimer(s.Patience)
	defer patience.Stop()
	fuse, early := s.early()
	burnt := false
	for {
		select {
		case e, ok := <-life.Events:
			if !ok {
				return over, false, nil
			}
			patience.Reset(s.Patience)
			s.take(e)
			over = over || e.Kind == "end"
			switch {
			case burnt && s.due(), s.overdue():
				return false, true, s.kill(life, false)
			case fuse == nil && s.due():
				fuse = time.After(time.Duration(s.rand.Int64N(int64(3 * time.Millisecond))))
			}
		case <-fuse:
			if early || s.due() {
				return false, true, s.kill(life, early)
			}
			burnt = true // no unit is in flight now: kill at the next one
		case <-patience.C:
			life.Dump(5 * time.Second)
			return false, false, fmt.Errorf("no sign of life for %v; answered %d of %d, in flight %d",
				s.Patience, s.result.Answered, s.Job.Units, len(s.flying))
		case <-ctx.Done(): // ctx kills the child
			return false, false, context.Cause(ctx)
		}
	}
}

// due reports whether the next kill may happen now.
func (s *state) due() bool {
	n := len(s.result.Kills)
	return n < s.Kills && s.result.Answered >= s.points[n] && s.fresh && len(s.flying) > 0
}

// overdue reports whether the next kill must happen now, since no work may be left
// later: on a busy machine a child can be far ahead of the events that were read.
func (s *state) overdue() bool {
	n := len(s.result.Kills)
	if !s.due() {
		return false
	}
	latest := (s.points[n] + s.Job.Units) / 2
	if n+1 < len(s.points) {
		latest = s.points[n+1]
	}
	return s.result.Answered >= latest
}

// early decides whether this life is killed while it opens, and when.
func (s *state) early() (<-chan time.Time, bool) {
	n := len(s.result.Kills)
	if n == 0 || n >= s.Kills || s.result.Kills[n-1].Early || s.rand.Float64() >= s.Early {
		return nil, false
	}
	return time.After(time.Duration(s.rand.Int64N(int64(60 * time.Millisecond)))), true
}

func (s *state) kill(life *Life, early bool) error {
	s.result.Kills = append(s.result.Kills, Kill{
		Life: s.lives, Host: s.name, At: time.Since(s.began), Answered: s.result.Answered, InFlight: len(s.flying), Early: early,
	})
	return life.Kill()
}

// take records an event.
func (s *state) take(e Event) {
	if e.Unit < 0 || e.Unit >= len(s.known) {
		return
	}
	switch e.Kind {
	case "sent":
		s.flying[e.Unit] = true
	case "again":
		if n := len(s.result.Kills); n > 0 {
			s.result.Kills[n-1].Resumed++
		}
	case "answered":
		s.answered(e.Unit)
	}
	s.tell(e)
}

func (s *state) answered(unit int) {
	delete(s.flying, unit)
	if s.known[unit] {
		return
	}
	s.known[unit] = true
	s.result.Answered++
	for s.low < len(s.known) && s.known[s.low] {
		s.low++
	}
	if n := len(s.result.Kills); !s.fresh && n > 0 && s.result.Kills[n-1].Life == s.lives-1 {
		s.result.Kills[n-1].Recovery, s.result.Kills[n-1].NextHost = time.Since(s.started), s.name
	}
	s.fresh = true
}

func (s *state) tell(e Event) {
	if s.Watch != nil {
		s.Watch(Moment{
			Event: e, Elapsed: time.Since(s.began), Answered: s.result.Answered,
			InFlight: len(s.flying), Kills: s.result.Kills, Host: s.name,
		})
	}
}

// points selects the numbers of answered units at which the kills are due: a random one
// in each of equal parts of the work. The last twentieth is excluded, so that work is
// in flight at each kill.
func points(r *rand.Rand, kills, units int) []int {
	if kills == 0 {
		return nil
	}
	points := make([]int, kills)
	part := partSize(kills, units)
	for i := range points {
		points[i] = int((float64(i) + r.Float64()) * part)
	}
	return points
}

// partSize returns the number of units in the part of the work that belongs to one kill.
func partSize(kills, units int) float64 { return float64(units) * 0.95 / float64(kills) }
