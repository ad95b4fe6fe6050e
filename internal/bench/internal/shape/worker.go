package shape

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"
)

// Setup is the argument of a worker, as JSON.
type Setup struct {
	URL      string  `json:"url"`
	Keep     float64 `json:"keep"`      // the seconds after which an ended run is deleted
	TextFile string  `json:"text_file"` // has the result of NewText
}

// ReadSetup decodes the argument of a worker, and reads its text.
func ReadSetup(argument string) (s Setup, _ Text, _ error) {
	if err := json.Unmarshal([]byte(argument), &s); err != nil {
		return s, "", fmt.Errorf("read the argument of the worker: %w", err)
	}
	text, err := os.ReadFile(s.TextFile)
	return s, Text(text), err
}

// Retention returns Keep as a duration.
func (s Setup) Retention() time.Duration { return seconds(s.Keep) }

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// Load is a number of clients, each of which has one run at a time, and at least one run.
type Load struct {
	Shape   Shape   `json:"shape"`
	Clients int     `json:"clients"`
	PerS    float64 `json:"per_s"` // the rate of all clients; 0: as fast as they can. The duration of a run includes the delay of its start
}

// Task is a line of a worker's standard input. The worker answers with a line of JSON, which has for each load the durations of its runs in microseconds.
type Task struct {
	Seconds float64 `json:"seconds"`
	Loads   []Load  `json:"loads"`
}

// Run starts a run, and returns its result.
type Run func(id string, s Shape) (int, error)

// Serve does the tasks of the standard input until that ends.
func Serve(run Run) error {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var t Task
		if err := json.Unmarshal(lines.Bytes(), &t); err != nil {
			return fmt.Errorf("read a task: %w", err)
		}
		took, err := inParallel(len(t.Loads), func(i int) ([]int64, error) { return t.Loads[i].do(run, seconds(t.Seconds)) })
		if err == nil {
			err = json.NewEncoder(os.Stdout).Encode(took)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func inParallel(n int, do func(i int) ([]int64, error)) ([][]int64, error) {
	results, errs := make([][]int64, n), make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { results[i], errs[i] = do(i) })
	}
	all.Wait()
	return results, errors.Join(errs...)
}

func (l Load) do(run Run, d time.Duration) ([]int64, error) {
	begun := time.Now()
	took, err := inParallel(l.Clients, func(client int) (took []int64, _ error) {
		for n := client; ; n += l.Clients {
			due := time.Now()
			if l.PerS > 0 {
				due = begun.Add(seconds(float64(n) / l.PerS))
			}
			if due.Sub(begun) >= d && n > client {
				return took, nil
			}
			time.Sleep(time.Until(due))
			got, err := run(fmt.Sprintf("%016x", rand.Int64()), l.Shape) // random ids spread over the whole store
			if err != nil {
				return nil, err
			}
			if got != l.Shape.Payload() {
				return nil, fmt.Errorf("a run has got %d bytes, want %d", got, l.Shape.Payload())
			}
			took = append(took, time.Since(due).Microseconds())
		}
	})
	return slices.Concat(took...), err
}
