package engine

// A preview is the text that the running actions of an actor have shown to the readers of one of its
// logs. An engine keeps it in memory, as opaque bytes that only grow, and never records it. It ends
// when its session replaces it or ends.

// RunLog is the name of the log of a run. That log is the only state of a workflow's actor, and the engine deletes it with the run.
const RunLog = "@log"

// Limits of previews, in bytes.
const (
	PreviewLimit  = 1 << 20   // of one log
	PreviewsLimit = 256 << 20 // of all in an engine
)

// PreviewCut ends a preview that has reached a limit.
const PreviewCut = "\xfd\xff"

// Reset is the reason why a preview was replaced.
type Reset string

// The reasons.
const (
	ResetRetry   Reset = "retry"   // an action attempt or an attempt has failed
	ResetEnded   Reset = "ended"   // the step has ended
	ResetResumed Reset = "resumed" // the engine does not know the earlier preview
)

// Preview is a change of the preview of a log.
type Preview struct {
	Actor Actor
	Log   string
	Reset Reset  // if it is set, Data replaces the preview; otherwise it is appended
	Data  []byte // belongs to the caller
}

// Seen is how far a reader knows an actor. Its numbers come from the last Change; with zeros,
// Session.Changes returns at once.
type Seen struct {
	Actor   Actor
	Log     string // whose preview the reader wants; empty for none
	Writes  uint64
	Preview uint64
	Offset  int // the bytes of that preview that it has
}

// Present describes an actor at one moment. A read of its state that begins afterwards
// reflects all writes up to that moment, which may not be committed yet.
type Present struct {
	// Writes differs from every earlier number, also of another engine, if the state may have changed.
	Writes uint64
	// Preview identifies the preview in the same way; 0 if there is none.
	Preview uint64
	Reset   Reset  // why the preview before this one has ended
	Data    []byte // read-only: from Seen.Offset on if the preview is the seen one, and otherwise all
	// Run is set for a reader of RunLog, if Writes is not the seen number. That number also changes when the run ends.
	Run *RunState
}

// RunState says which run has the id of a workflow's actor. It is zero if there is none.
type RunState struct {
	Exists     bool
	HasEnded   bool
	Generation uint64 // see Request.Generation
}
