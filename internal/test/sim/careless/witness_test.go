package careless

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

// witness sees the steps of all attempts, under all releases.
type witness struct{ files sync.Map }

func (w *witness) fileOf(id string) *file {
	f, _ := w.files.LoadOrStore(id, &file{id: id, keys: map[string]string{}})
	return f.(*file)
}

// way has the steps of one attempt, each with the steps that precede it in the code.
type way map[string][]string

// file has all that the witness knows of a run.
type file struct {
	id string

	mu      sync.Mutex
	begun   []string          // in the order of their first beginnings
	keys    map[string]string // by the name of the action; empty after a refusal
	doubled string
	last    way
}

func (f *file) begins(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.begun, name) {
		f.begun = append(f.begun, name)
	}
}

func (f *file) ends(last way) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.last = last
}

// partner returns the code of an action.
func (f *file) partner(v verb) func(context.Context, string) (string, error) {
	return func(ctx context.Context, name string) (string, error) {
		if v != refused {
			f.begins(name)
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		key, tried := f.keys[name]
		if v == refused && !tried {
			f.keys[name] = ""
			return "", pawl.HoldsForKey(errDeclined)
		}
		if f.keys[name] = pawl.StepID(ctx); key != "" && key != f.keys[name] {
			f.doubled = name
		}
		if v == flaky && !tried {
			return "", pawl.RetryAfter(errors.New("no answer"), 100*time.Minute)
		}
		return name, nil
	}
}

var errPassedOver, errLate = errors.New("the last code passes over a step"), errors.New("a step has run late")

// guess returns an error unless the steps of an ended run are those of its last code.
func (f *file) guess() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.doubled != "" {
		return fmt.Errorf("%q has happened twice", f.doubled)
	}
	for i, name := range f.begun {
		before, reached := f.last[name]
		if !reached {
			return fmt.Errorf("%w: %q of %q", errPassedOver, name, f.begun)
		}
		for _, earlier := range before {
			if !slices.Contains(f.begun[:i], earlier) {
				return fmt.Errorf("%w: %q behind %q in %q", errLate, earlier, name, f.begun)
			}
		}
	}
	return nil
}
