package core

import (
	"errors"
	"slices"
	"testing"
)

// fault is one that the exploration must find.
type fault string

const (
	none        fault = ""
	trustsAck   fault = "a keeper relies on a frame once it is acknowledged"
	trustsClaim fault = "a candidate relies on its claim once it is acknowledged"
	noRandom    fault = "two claims at once have the same tenure"
	unnumbered  fault = "a repeated frame counts again"
)

const (
	maxFrames  = 5
	maxWriters = 3
	maxClaims  = 3
	inFlight   = 2
)

// world is a log and the processes that write to it. It is a value, so that it can be the key of a map.
type world struct {
	log     [maxFrames]frame
	length  int
	claims  int
	writers [maxWriters]process
}

// frame is one of the log, and the process that has written it.
type frame struct {
	Head
	by int
}

// process is a writer with the frames that it has sent and those whose acknowledgement it has not read yet.
type process struct {
	Writer
	flight, acked [inFlight]Head
	places        [inFlight]int64
	nFlight, nAck int
}

// Every interleaving of three processes on a short log: every frame that a leader relies on counts for every
// reader, for ever. Frames are appended twice, acknowledgements come late, and deposed leaders write on.
func TestEveryInterleaving(t *testing.T) {
	if testing.Short() {
		t.Skip("an exhaustive search")
	}
	states, broken := explore(none)
	if broken != "" {
		t.Fatalf("after %d states: %s", states, broken)
	}
	if states < 100_000 {
		t.Errorf("%d states only: does the exploration still reach what it should?", states)
	}
}

// The exploration finds each fault that is made on purpose.
func TestFaultsAreFound(t *testing.T) {
	for _, f := range []fault{trustsAck, trustsClaim, noRandom, unnumbered} {
		if states, broken := explore(f); broken == "" {
			t.Errorf("%s: not found in %d states", f, states)
		}
	}
}

func explore(f fault) (states int, broken string) {
	seen := map[world]struct{}{{}: {}}
	for queue := []world{{}}; len(queue) > 0; states++ {
		w := queue[0]
		queue = queue[1:]
		for _, next := range w.steps(f) {
			if next.broken != "" {
				return states, next.broken
			}
			if _, known := seen[next.world]; !known {
				seen[next.world] = struct{}{}
				queue = append(queue, next.world)
			}
		}
	}
	return states, ""
}

type step struct {
	world
	broken string
}

// steps are the worlds that one event leads to.
func (w world) steps(f fault) (next []step) {
	for i := range w.writers {
		next = append(next, w.claim(i, f)...)
		next = append(next, w.write(i)...)
		next = append(next, w.store(i)...)
		next = append(next, w.acknowledge(i, f)...)
	}
	return next
}

// claim: a process that has read a part of the log claims.
func (w world) claim(i int, f fault) (next []step) {
	p := &w.writers[i]
	if p.Leader() || p.nFlight+p.nAck > 0 || w.claims == maxClaims || w.length == maxFrames {
		return nil
	}
	w.claims++
	before := *p
	for _, upto := range slices.Compact([]int{int(p.Place()), (int(p.Place()) + w.length + 1) / 2, w.length}) {
		*p = before
		p.read(&w, int64(upto)-1)
		random := uint64(w.claims)
		if f == noRandom {
			random = 0
		}
		p.send(p.Claim(random))
		next = append(next, step{world: w})
	}
	return next
}

// write: a leader sends a frame.
func (w world) write(i int) []step {
	p := &w.writers[i]
	if !p.Leader() || p.nFlight+p.nAck == inFlight || w.length+p.nFlight >= maxFrames {
		return nil
	}
	p.send(p.Frame(Entries))
	return []step{{world: w}}
}

// store: the log takes the oldest frame in flight, once or twice.
func (w world) store(i int) (next []step) {
	p := &w.writers[i]
	if p.nFlight == 0 || w.length == maxFrames {
		return nil
	}
	h := p.flight[0]
	p.flight = [inFlight]Head{p.flight[1]}
	p.nFlight--
	once := w
	once.append(i, h)
	next = append(next, step{world: once})
	if w.length+1 < maxFrames {
		first, second := once, w
		first.log[first.length] = frame{h, i}
		first.length++
		second.log[second.length] = frame{h, i}
		second.length++
		second.append(i, h)
		next = append(next, step{world: first}, step{world: second})
	}
	return next
}

// append puts a frame at the end, which the process will hear of.
func (w *world) append(i int, h Head) {
	p := &w.writers[i]
	w.log[w.length] = frame{h, i}
	p.acked[p.nAck], p.places[p.nAck] = h, int64(w.length)
	p.nAck++
	w.length++
}

// acknowledge: a process hears that a frame is safe, and relies on it if its tenure stands.
func (w world) acknowledge(i int, f fault) []step {
	p := &w.writers[i]
	if p.nAck == 0 {
		return nil
	}
	h, at := p.acked[0], p.places[0]
	p.acked, p.places = [inFlight]Head{p.acked[1]}, [inFlight]int64{p.places[1]}
	p.nAck--
	if f == trustsAck && h.Kind != Claim || f == trustsClaim && h.Kind == Claim {
		if h.Kind == Claim {
			p.View = View{Tenure: h.Tenure, Next: 1}
		} else if h.Number == p.Next {
			p.Next++
		}
		p.place = at + 1
	} else {
		err := p.Stored(at, h)
		for err == nil && !p.Settled(h) {
			_, err = p.Read(p.Place(), w.log[p.Place()].Head)
		}
		if err != nil {
			return []step{{broken: err.Error()}}
		}
	}
	if h.Kind != Claim && p.Leader() && p.Counted() >= h.Number && !w.counts(frame{h, i}, f) {
		return []step{{broken: "a keeper relies on a frame that does not count"}}
	}
	return []step{{world: w}}
}

// counts reads the whole log as any other process will, and reports whether a frame of it counts, once.
func (w *world) counts(own frame, f fault) bool {
	var v View
	times := 0
	for _, x := range w.log[:w.length] {
		verdict, err := v.Read(x.Head)
		if err != nil {
			return false
		}
		if x == own && (verdict == Counts || verdict == Repeat && f == unnumbered) {
			times++
		}
	}
	return times == 1
}

func (p *process) send(h Head) {
	p.flight[p.nFlight] = h
	p.nFlight++
}

// read takes the frames up to a place, this one included.
func (p *process) read(w *world, upto int64) error {
	for at := p.Place(); at <= upto; at++ {
		if _, err := p.Read(at, w.log[at].Head); err != nil {
			return err
		}
	}
	return nil
}

func TestLostFramesAreReported(t *testing.T) {
	var v View
	for _, h := range []Head{{Kind: Claim, Tenure: 7}, {Kind: Entries, Tenure: 7, Number: 1}} {
		if verdict, err := v.Read(h); verdict != Counts || err != nil {
			t.Fatalf("%+v: %v, %v", h, verdict, err)
		}
	}
	if verdict, _ := v.Read(Head{Kind: Entries, Tenure: 7, Number: 4}); verdict != Void || v.Lost != 2 {
		t.Errorf("frame 4 behind frame 1: %v, %+v", verdict, v)
	}
	if _, err := v.Read(Head{Kind: Sign, Tenure: NewTenure(7, 0), Number: 1}); !errors.Is(err, ErrUnknownTenure) {
		t.Errorf("a frame without its claim: %v", err)
	}
	if verdict, _ := v.Read(Head{Kind: Claim, Tenure: NewTenure(7, 0), Behind: 7}); verdict != Counts || v.Lost != 0 {
		t.Errorf("the next claim: %v, %+v", verdict, v)
	}
}

func TestAfterResigning(t *testing.T) {
	var v View
	for _, x := range []struct {
		Head
		want Verdict
	}{
		{Head{Kind: Claim, Tenure: 7}, Counts},
		{Head{Kind: Resign, Tenure: 7, Number: 1}, Counts},
		{Head{Kind: Resign, Tenure: 7, Number: 1}, Repeat},
		{Head{Kind: Entries, Tenure: 7, Number: 2}, Void},
		{Head{Kind: Claim, Tenure: 8, Behind: 3}, Void},
		{Head{Kind: Claim, Tenure: 8, Behind: 7}, Counts},
	} {
		if got, err := v.Read(x.Head); got != x.want || err != nil {
			t.Errorf("%+v: %v, %v, want %v", x.Head, got, err, x.want)
		}
	}
}
