package chain

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func withID[T Item](l *Line[T], id engine.ID) (list []T) {
	l.WithID(id, func(x T) { list = append(list, x) })
	return list
}

// WithID finds what a walk over the line finds, after every kind of change, also for an id that several requests have.
func TestWithID(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var l Line[*item]
		id := func(n uint64) engine.ID { return engine.ID{Hi: 1, Lo: n} }
		draw := func() *item { return &item{engine.Frame{ID: id(rapid.Uint64Range(1, 100).Draw(t, "id"))}} }
		present := func() *item { return l.At(rapid.IntRange(0, l.Len()-1).Draw(t, "place")) }
		for range 2 * leastIndexed {
			l.Add(draw())
		}
		withID(&l, id(1))
		for range rapid.IntRange(1, 2*leastIndexed-1).Draw(t, "steps") {
			x, old := draw(), present()
			switch rapid.IntRange(0, 6).Draw(t, "what") {
			case 0:
				l.Add(x)
			case 1:
				l.AddFirst(x)
			case 2:
				l.AddBehind(x, func(y *item) bool { return y == old })
			case 3:
				l.Insert(x, func(*item) bool { return false })
			case 4:
				l.Replace(old, x)
			case 5:
				l.Remove(old)
			case 6:
				l.Remove(x) // is not in the line
			}
			for _, id := range []engine.ID{x.frame.ID, old.frame.ID} {
				want := slices.DeleteFunc(slices.Collect(l.All), func(y *item) bool { return y.frame.ID != id })
				if got := withID(&l, id); !slices.Equal(got, want) {
					t.Fatalf("the requests with the id %v are %v, want %v", id, got, want)
				}
			}
		}
	})
}

// counted is a request that counts how often a line looks at it.
type counted struct {
	frame engine.Frame
	looks *int
}

func (c *counted) Link() *engine.Frame {
	*c.looks++
	return &c.frame
}

func countedLine(n int, looks *int) *Line[*counted] {
	l := &Line[*counted]{}
	for i := range n {
		l.Add(&counted{engine.Frame{ID: engine.ID{Hi: 1, Lo: uint64(i)}}, looks})
	}
	return l
}

// A purge asks for each request of a line and removes it.
func TestSearchForEachRequestIsLinear(t *testing.T) {
	const n = 5000
	looks := 0
	l := countedLine(n, &looks)
	looks = 0
	for _, x := range slices.Collect(l.All) {
		if got := withID(l, x.frame.ID); !slices.Equal(got, []*counted{x}) {
			t.Fatalf("the requests with the id %v are %v", x.frame.ID, got)
		}
		l.Remove(x)
	}
	if looks > 3*n {
		t.Errorf("%d searches have looked at %d requests", n, looks)
	}
}

func TestIndexGoesWithoutSearches(t *testing.T) {
	l := countedLine(leastIndexed, new(int))
	withID(l, engine.ID{})
	if l.long.index == nil {
		t.Fatal("the search has built no index")
	}
	for range leastIndexed {
		first, _ := l.Root()
		l.Remove(first)
		l.Add(first)
	}
	if l.long.index != nil {
		t.Error("the line still has its index")
	}
}
