package service

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"

	"github.com/pawl-go/pawl/queue"
)

// Start is the place at which a service begins to read its inputs.
type Start int

const (
	// LastWritten continues after the last input whose output is on the output
	// queue; if that queue is empty, it begins with the oldest entry of each input.
	// The outputs of each input are written exactly once.
	LastWritten Start = iota
	// FromStart handles all entries of the inputs, with an empty state. It ignores
	// earlier outputs: the output queue then has them twice.
	FromStart
	// FromEnd handles only inputs that arrive after the start, with an empty state.
	FromEnd
	// Named continues at the positions of Config.Name on the input queues, which are
	// moved after an input is handled and its outputs are flushed: each is handled at least once. It is for
	// services without an output queue, whose state is replayed from all entries of
	// the input, and for those that are Stateless.
	Named
)

// String returns the name used in configuration files and logs.
func (s Start) String() string {
	if s < 0 || int(s) >= len(startNames) {
		return fmt.Sprintf("start %d", int(s))
	}
	return startNames[s]
}

var startNames = [...]string{LastWritten: "last-written", FromStart: "start", FromEnd: "end", Named: "named"}

// Wait waits until an entry, and all before it, are safe, or ctx ends. Examples are
// the methods WaitDurable of a queue and WaitReplicated of a replicated queue.
type Wait func(ctx context.Context, i queue.Index) error

// Input is a queue that a service reads.
type Input struct {
	// ID identifies the queue in histories. It is at least 1, must not change over
	// restarts, and should be the same in all services.
	ID uint32
	// Queue is the queue to read; with Named or HoldBack it must come from Open or
	// OpenReader. The service does not close it.
	Queue *queue.Queue
	// Acknowledged waits until an entry is safe. The service calls it before it
	// writes the outputs, so that no crash leaves an output whose input is lost.
	// Nil: the service waits until the entry is committed, if Queue is Local of a
	// replicated queue, and otherwise until it is flushed.
	Acknowledged Wait
	// Type, if set, is the message type of all entries, and each entry is a
	// payload. It is for queues that are not written by a Publisher or a service.
	Type string
}

// Output is a queue that only this service writes.
type Output struct {
	// Queue holds the entries; it is open for appending unless Append is set. The
	// service does not close it.
	Queue *queue.Queue
	// Append appends a batch, whole or not at all, and does not keep it. Nil:
	// Queue.AppendBatch. Set it for a replicated queue.
	Append func(ctx context.Context, ps ...[]byte) (first queue.Index, err error)
	// Committed waits until an entry is safe. The service calls it before a snapshot, before it moves a
	// position of Named, after a Begin and for dead letters, not for each output. Nil: Queue.WaitDurable.
	Committed Wait
}

// Snapshots configures snapshots of the state, so that a start need not replay all
// inputs.
type Snapshots struct {
	Dir   string   // directory, made if missing; empty: there are no snapshots
	Every int      // number of inputs between two snapshots; 0: 100,000
	Keep  int      // number of snapshots that are kept; 0: 2
	FS    queue.FS // nil: the operating system's
}

// Config holds the settings of a service.
type Config struct {
	// Name names the service in the positions on its inputs, in snapshots, and in the
	// log: 1 to 64 letters, digits, dots, dashes and underscores, the first a letter
	// or digit.
	Name string
	// Inputs are read in turn, up to 64 messages of each. At least one is required.
	Inputs []Input
	// Output takes the messages that the handler sends; without its Queue, Context.Send fails.
	Output Output
	// Start selects where the service begins; the zero value is LastWritten.
	Start Start
	// Stateless declares that the handling of a message does not depend on earlier
	// ones, so that a start need not replay anything.
	Stateless bool
	// DeadLetters, if its Queue is set, takes the inputs on which the handler
	// fails, with the reason, and the service continues; otherwise it stops. Changes
	// that the handler made to its state before it failed remain; a replay makes
	// them again.
	DeadLetters Output
	// SkipUnknown makes the service skip messages of a type that no method takes.
	SkipUnknown bool
	// TrustReplay makes a replay not compare its outputs with those on the output
	// queue.
	TrustReplay bool
	// Snapshots are written when Dir is set and the handler is a Snapshotter.
	Snapshots Snapshots
	// HoldBack keeps the retention of the input queues from deleting entries that a
	// start would need. It needs Stateless or Snapshots, or it would keep all
	// entries.
	HoldBack bool
	// Codec encodes and decodes messages; nil: JSON.
	Codec Codec
	// Logger logs starts, snapshots and dead letters; nil: slog.Default.
	Logger *slog.Logger
}

// Defaults and limits.
const (
	burst         = 64       // maximum number of inputs taken from one queue in turn
	groupBytes    = 1 << 20  // of outputs, after which they are written
	batchBytes    = 64 << 10 // of the records in one append, unless it has only one
	orderRuns     = 64       // runs after which an Order is written
	orderInputs   = 10_000   // inputs after which an Order is written
	fullEvery     = 256      // records from one with positions to the next
	snapshotEvery = 100_000
	snapshotKeep  = 2
)

var nameForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// validate checks the settings and fills in defaults. The error is a
// *ConfigError.
func (c *Config) validate(h *Handler) error {
	bad := func(field, format string, a ...any) error { return &ConfigError{field, fmt.Sprintf(format, a...)} }
	switch {
	case !nameForm.MatchString(c.Name):
		return bad("Name", "%q must be 1 to 64 letters, digits, dots, dashes and underscores", c.Name)
	case c.Start < LastWritten || c.Start > Named:
		return bad("Start", "%s is not known", c.Start)
	case c.Output.Queue == nil && c.Start == LastWritten:
		return bad("Start", "is last-written, which needs an output queue: set Output, or start Named")
	case c.Output.Queue != nil && c.Start == Named && !c.Stateless:
		return bad("Start", "is named, which does not record the order of the inputs for the state: start LastWritten, or set Stateless")
	case c.Start == Named && !c.Stateless && len(c.Inputs) > 1:
		return bad("Start", "is named with several inputs and a state: their order is not recorded; set an Output, or Stateless")
	case c.Output.Queue == nil && c.Output.Append != nil:
		return bad("Output", "has an Append but no Queue to read back from")
	case c.HoldBack && !c.Stateless && c.Start == Named:
		return bad("HoldBack", "with start named keeps only inputs that are not handled, not those that the state is replayed from: set Stateless, or do not set HoldBack")
	case c.HoldBack && c.Output.Queue == nil && c.Start != Named:
		return bad("HoldBack", "needs an Output, or start named: a service that starts at the %s does not need earlier inputs", c.Start)
	case c.HoldBack && !c.Stateless && c.Snapshots.Dir == "":
		return bad("HoldBack", "would keep every input for ever: set Stateless or Snapshots")
	case c.Snapshots.Every < 0 || c.Snapshots.Keep < 0:
		return bad("Snapshots", "must not have negative numbers")
	case c.Snapshots.Dir != "" && c.Stateless:
		return bad("Snapshots", "need a state, but Stateless is set")
	case c.Snapshots.Dir != "" && h.snapshotter == nil:
		return bad("Snapshots", "need a handler with Snapshot and Restore; %s has none", h.name)
	}
	if err := c.validateInputs(bad); err != nil {
		return err
	}
	c.fill()
	return nil
}

func (c *Config) validateInputs(bad func(field, format string, a ...any) error) error {
	if len(c.Inputs) == 0 {
		return bad("Inputs", "must have at least one")
	}
	ids, queues := map[uint32]bool{}, map[*queue.Queue]bool{c.Output.Queue: true, c.DeadLetters.Queue: true}
	for k, in := range c.Inputs {
		field := fmt.Sprintf("Inputs[%d]", k)
		switch {
		case in.Queue == nil:
			return bad(field, "has no Queue")
		case in.ID == 0:
			return bad(field, "has no ID: histories name the queue by it, from 1 up")
		case ids[in.ID]:
			return bad(field, "has ID %d, which another input has", in.ID)
		case queues[in.Queue]:
			return bad(field, "is a queue that the service reads or writes already")
		}
		ids[in.ID], queues[in.Queue] = true, true
	}
	if c.DeadLetters.Queue != nil && c.DeadLetters.Queue == c.Output.Queue {
		return bad("DeadLetters", "must not be the output queue")
	}
	return nil
}

func (c *Config) fill() {
	for _, o := range []*Output{&c.Output, &c.DeadLetters} {
		if o.Queue == nil {
			continue
		}
		q := o.Queue
		if o.Append == nil {
			o.Append = func(_ context.Context, ps ...[]byte) (queue.Index, error) { return q.AppendBatch(ps...) }
		}
		if o.Committed == nil {
			o.Committed = q.WaitDurable
		}
	}
	if c.Snapshots.Every == 0 {
		c.Snapshots.Every = snapshotEvery
	}
	if c.Snapshots.Keep == 0 {
		c.Snapshots.Keep = snapshotKeep
	}
	if c.Snapshots.FS == nil {
		c.Snapshots.FS = queue.OS()
	}
	if c.Codec == nil {
		c.Codec = JSON
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	c.Logger = c.Logger.With("service", c.Name)
}
