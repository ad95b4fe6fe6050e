package chaos

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// Plan is the content of a file for pawl chaos. docs/operate/chaos.md describes its fields.
type Plan struct {
	Name     string        `yaml:"name"`
	Nodes    []Node        `yaml:"nodes"`
	Works    Probe         `yaml:"works"`
	Check    Probe         `yaml:"check,omitempty"`
	Finish   Probe         `yaml:"finish,omitempty"`
	Events   string        `yaml:"events,omitempty"`
	Trace    string        `yaml:"trace,omitempty"`
	Failures []Series      `yaml:"failures"`
	Pause    time.Duration `yaml:"pause,omitempty"`
	Timeout  time.Duration `yaml:"timeout,omitempty"`
	Signs    Signs         `yaml:"signs,omitempty"`
}

// Node is a group of processes that fail together.
type Node struct {
	Name      string    `yaml:"name"`
	Spared    bool      `yaml:"spared,omitempty"` // it fails only in a series that names it
	Processes []Process `yaml:"processes"`
}

// Process is a command of a node.
type Process struct {
	Name  string   `yaml:"name"`
	Run   []string `yaml:"run,flow"`
	Env   []string `yaml:"env,flow,omitempty"` // NAME=VALUE
	Ready string   `yaml:"ready,omitempty"`    // a text in its output
}

// Kind is a kind of failure.
type Kind string

// The kinds.
const (
	One     Kind = "one"     // a node is killed, and started when the application works without it
	Pair    Kind = "pair"    // a second node is killed during that recovery, and both are started
	All     Kind = "all"     // all nodes are killed, and started
	Restart Kind = "restart" // a node is killed, and started
	Stop    Kind = "stop"    // a node is stopped, and woken when the application works without it
)

// Kinds lists the kinds, in the order of reports.
var Kinds = []Kind{One, Pair, All, Restart, Stop}

// Series is a number of failures of one kind.
type Series struct {
	Kind  Kind          `yaml:"kind"`
	Count int           `yaml:"count"`
	Nodes []string      `yaml:"nodes,flow,omitempty"` // the possible victims
	Down  time.Duration `yaml:"down,omitempty"`       // further time until they are started or woken
}

// Signs are regular expressions for the lines of output that end the phases of an outage.
type Signs struct {
	Detected string `yaml:"detected,omitempty"` // the first such line
	Agreed   string `yaml:"agreed,omitempty"`   // the last such line
	Leader   string `yaml:"keeper,omitempty"`   // the node of such a line has the leader
}

const mostFailures = 100_000

var (
	validName = regexp.MustCompile(`^[\w.-]+$`)
	variable  = regexp.MustCompile(`\$\{\w+\}`)
)

// Parse decodes and checks a plan, and fills in the defaults. It replaces each ${NAME} in
// commands, URLs and paths by the result of lookup.
func Parse(text []byte, lookup func(name string) (string, bool)) (*Plan, error) {
	text, err := human.Text(text)
	if err != nil {
		return nil, fmt.Errorf("the plan is %w", err)
	}
	var p Plan
	dec := yaml.NewDecoder(bytes.NewReader(withGoDurations(text)))
	dec.KnownFields(true)
	if err := dec.Decode(&p); err != nil {
		return nil, fmt.Errorf("decode the plan: %w", err)
	}
	p.Name, p.Pause, p.Timeout = cmp.Or(p.Name, "application"), cmp.Or(p.Pause, time.Second), cmp.Or(p.Timeout, time.Minute)
	s := &p.Signs
	// The tested program may have an earlier release of Pawl, so the patterns also match its words.
	s.Detected = cmp.Or(s.Detected, `a (worker|component has) failed|this host is elected|this process (tries to become the leader|claims the engine)`)   // also in the logs of earlier releases
	s.Agreed = cmp.Or(s.Agreed, "the failure of a (worker|component) is recorded|has not resumed its session|keeps the engine|resumes at another server") // also in the logs of earlier releases
	s.Leader = cmp.Or(s.Leader, "this process keeps the engine")
	if err := cmp.Or(p.expand(lookup), p.checkNodes(), p.checkSeries(), p.checkRest()); err != nil {
		return nil, err
	}
	return &p, nil
}

func (p *Plan) expand(lookup func(string) (string, bool)) (err error) {
	texts := []*string{&p.Works.URL, &p.Check.URL, &p.Finish.URL, &p.Events, &p.Trace}
	lists := [][]string{p.Works.Run, p.Check.Run, p.Finish.Run}
	for _, n := range p.Nodes {
		for _, proc := range n.Processes {
			lists = append(lists, proc.Run, proc.Env)
		}
	}
	for _, l := range lists {
		for i := range l {
			texts = append(texts, &l[i])
		}
	}
	for _, t := range texts {
		*t = variable.ReplaceAllStringFunc(*t, func(v string) string {
			value, ok := lookup(v[2 : len(v)-1])
			if !ok {
				err = fmt.Errorf("%s has no value: set it in the environment", v)
			}
			return value
		})
	}
	return err
}

func (p *Plan) checkNodes() error {
	nodes, processes := map[string]bool{}, map[string]bool{}
	for _, n := range p.Nodes {
		if !validName.MatchString(n.Name) || nodes[n.Name] || len(n.Processes) == 0 {
			return fmt.Errorf("node %q: give each node processes, and its own name of letters, digits and hyphens", n.Name)
		}
		nodes[n.Name] = true
		for _, proc := range n.Processes {
			if proc.Name == "" || processes[proc.Name] || len(proc.Run) == 0 {
				return fmt.Errorf("process %q of %s: give each process its own name, and run: [COMMAND, ARGUMENT, ...]", proc.Name, n.Name)
			}
			processes[proc.Name] = true
		}
	}
	return nil
}

func (p *Plan) checkSeries() error {
	for i := range p.Failures {
		s := &p.Failures[i]
		var victims []string
		for _, n := range p.Nodes {
			if slices.Contains(s.Nodes, n.Name) || len(s.Nodes) == 0 && !n.Spared {
				victims = append(victims, n.Name)
			}
		}
		switch {
		case !slices.Contains(Kinds, s.Kind):
			return fmt.Errorf("failures: kind %q is not one of %v", s.Kind, Kinds)
		case s.Count < 1 || s.Count > mostFailures || s.Down < 0:
			return fmt.Errorf("failures of kind %s: set a count from 1 to %d, and no negative time", s.Kind, mostFailures)
		case len(victims) < len(s.Nodes):
			return fmt.Errorf("failures of kind %s: %v has a node that is unknown or named twice", s.Kind, s.Nodes)
		case len(victims) == 0 || s.Kind == Pair && len(victims) == 1:
			return fmt.Errorf("failures of kind %s: too few nodes may fail; add one that is not spared", s.Kind)
		}
		s.Nodes = victims
	}
	return nil
}

func (p *Plan) checkRest() error {
	for _, sign := range []string{p.Signs.Detected, p.Signs.Agreed, p.Signs.Leader} {
		if _, err := regexp.Compile(sign); err != nil {
			return fmt.Errorf("signs: %w", err)
		}
	}
	switch {
	case p.Works.IsZero():
		return errors.New("works is missing: name a URL or a command that succeeds when the application works")
	case len(p.Failures) == 0:
		return errors.New("failures is missing: write for example failures: [{kind: one, count: 10}]")
	case p.Pause < 0 || p.Timeout < 0:
		return errors.New("pause and timeout must not be negative")
	}
	return cmp.Or(checkURL(p.Works.URL), checkURL(p.Check.URL), checkURL(p.Finish.URL), checkURL(p.Events))
}

// Blow is a failure that is yet to happen.
type Blow struct {
	Kind         Kind
	Nodes        []string
	down, pause  time.Duration
	lead, second float64 // shares of the longest waits before the first and the second kill
}

// Blows returns the failures of all series, mixed. They depend only on the plan and the seed.
func (p *Plan) Blows(seed uint64) (blows []Blow) {
	r := rand.New(rand.NewPCG(seed, 0))
	for _, s := range p.Failures {
		for range s.Count {
			nodes := slices.Clone(s.Nodes)
			if s.Kind != All {
				r.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
				if nodes = nodes[:1]; s.Kind == Pair {
					nodes = nodes[:2]
				}
			}
			blows = append(blows, Blow{s.Kind, nodes, s.Down, share(p.Pause, 0.5+r.Float64()), r.Float64(), r.Float64()})
		}
	}
	r.Shuffle(len(blows), func(i, j int) { blows[i], blows[j] = blows[j], blows[i] })
	return blows
}

func share(d time.Duration, f float64) time.Duration { return time.Duration(float64(d) * f) }
