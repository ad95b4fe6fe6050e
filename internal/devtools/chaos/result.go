package chaos

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

// Invariant is a statement about the application, with a number that was counted from two sides.
type Invariant struct {
	Name   string `json:"name"`
	Got    int    `json:"got"`
	Want   int    `json:"want"`
	Broken string `json:"broken,omitempty"` // describes the violation
}

// Holds reports whether there is no violation.
func (i Invariant) Holds() bool { return i.Broken == "" && i.Got == i.Want }

// Findings is the answer of the probes check and finish.
type Findings struct {
	Invariants []Invariant `json:"invariants"`
	// Highest, Waited and InFlight describe the requests since the previous check.
	Highest  float64 `json:"highest_ms"` // latency
	Waited   int     `json:"waited"`     // requests that were open during the outage
	InFlight int     `json:"in_flight"`  // requests that were open at the failure
	Calm     float64 `json:"calm_ms"`    // median latency outside of outages
}

// Event is posted to the URL events of a plan.
type Event struct {
	Phase     Phase     `json:"phase"`
	At        time.Time `json:"at"`
	Kind      Kind      `json:"kind"`
	Nodes     []string  `json:"nodes,omitempty"`
	Processes []string  `json:"processes,omitempty"` // of those nodes
	Failure   *Failure  `json:"failure,omitempty"`   // with Measured
}

// Phase is the subject of an Event.
type Phase string

// The phases of a failure, in their order.
const (
	Coming   Phase = "coming" // it happens within 20 ms of the response
	Failed   Phase = "failed" // twice for a pair
	Works    Phase = "works"
	Back     Phase = "back" // all processes are ready
	Measured Phase = "measured"
)

// Failure is the measurement of one failure. Times are in milliseconds. In JSON it is a row
// with the Columns, since results with thousands of them are kept.
type Failure struct {
	Kind                           Kind
	Nodes                          string // with "+" between them; empty for all
	Leader                         bool   `json:"Keeper"` // one of them had the leader
	Detection, Agreement, Recovery int
	Highest, Waited, InFlight      int // as in Findings
}

// Columns names the fields of a Failure in JSON.
const Columns = "kind nodes keeper detection_ms agreement_ms recovery_ms highest_ms waited in_flight" // saved results name their columns

// Outage returns the time from the failure until the application worked.
func (f Failure) Outage() int { return f.Detection + f.Agreement + f.Recovery }

func (f *Failure) row() []any {
	return []any{&f.Kind, &f.Nodes, &f.Leader, &f.Detection, &f.Agreement, &f.Recovery, &f.Highest, &f.Waited, &f.InFlight}
}

// MarshalJSON implements json.Marshaler.
func (f Failure) MarshalJSON() ([]byte, error) { return json.Marshal(f.row()) }

// UnmarshalJSON implements json.Unmarshaler.
func (f *Failure) UnmarshalJSON(b []byte) error {
	row := f.row()
	if err := json.Unmarshal(b, &row); err != nil {
		return err
	}
	if len(row) != len(f.row()) || !slices.Contains(Kinds, f.Kind) || min(f.Detection, f.Agreement, f.Recovery, f.Highest) < 0 {
		return fmt.Errorf("%.100s is no row of %s", b, Columns)
	}
	return nil
}

// Result is the record of one run.
type Result struct {
	Name        string      `json:"name"`
	Seed        uint64      `json:"seed"`
	Began       time.Time   `json:"began"`
	Seconds     int         `json:"seconds"`
	Machine     string      `json:"machine"`
	Commit      string      `json:"commit,omitempty"` // of the code, if the program that keeps the result has added it
	Load        float64     `json:"load,omitempty"`   // mean load average of the machine; Linux only
	Error       string      `json:"error,omitempty"`  // why the run has failed
	Interrupted bool        `json:"interrupted,omitempty"`
	Missed      int         `json:"missed,omitempty"` // pairs that were repeated, since the recovery was over too soon
	Calm        float64     `json:"calm_ms,omitempty"`
	Invariants  []Invariant `json:"invariants"`
	Columns     string      `json:"columns"`
	Failures    []Failure   `json:"failures"`
}

// note keeps the newest state of invariants, and returns an error for one that is broken.
func (r *Result) note(invariants ...Invariant) (err error) {
	for _, inv := range invariants {
		r.Invariants = append(slices.DeleteFunc(r.Invariants, func(old Invariant) bool { return old.Name == inv.Name }), inv)
		if !inv.Holds() && err == nil {
			err = fmt.Errorf("the invariant %q is broken (%d of %d): %s", inv.Name, inv.Got, inv.Want, inv.Broken)
		}
	}
	return err
}

// Files matches the names of all results.
const Files = "seed-*.json"

// FileName returns the name under which the result of a seed is kept.
func FileName(seed uint64) string { return fmt.Sprintf("seed-%d.json", seed) }

// Write writes the result into a file, completely or not at all.
func (r *Result) Write(path string) error {
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	name := filepath.Base(path)
	return durable.Put(durable.OS(filepath.Dir(path), 0o644), name+".new", name, durable.Bytes(append(b, '\n')))
}

// Read reads the files of Write that match a pattern, sorted by seed.
func Read(dir fs.FS, pattern string) ([]Result, error) {
	names, err := fs.Glob(dir, pattern)
	results := make([]Result, len(names))
	for i, name := range names {
		b, err := fs.ReadFile(dir, name)
		if err == nil {
			err = json.Unmarshal(b, &results[i])
		}
		if err != nil {
			return nil, fmt.Errorf("read the result %s: %w", name, err)
		}
	}
	slices.SortFunc(results, func(x, y Result) int { return cmp.Compare(x.Seed, y.Seed) })
	return results, err
}
