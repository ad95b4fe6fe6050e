package lines

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Body has the members that plain calls and actions leave empty, so that encoding skips them at once. Each op has a type for
// its own members. Those that several ops share follow.
type Body struct {
	HelloOp
	CheckOp
	ConvertOp
	ErasedOp
	OutboxOp
	RunOp
	EndOp
	DoneOp
	CancelOp
	FindingOp
	StepOp
	ActOp
	ActedOp
	AskOp
	WaitOp
	OfferOp
	ScheduleOp
	IdleOp
	PatchedOp
	MembersOp
	LostOp
	EntriesOp
	SelectOp
	ReadOp
	FollowOp
	LogOp

	State     map[string]json.RawMessage `json:"state,omitzero"`  // of a run, and after a call that came back to the actor
	Set       map[string]json.RawMessage `json:"set,omitempty"`   // the changed fields of the actor, with any message of its run
	Unset     []string                   `json:"unset,omitempty"` // likewise
	Error     *Problem                   `json:"error,omitempty"`
	Retry     bool                       `json:"retry,omitempty"` // of an end or an acted
	Name      string                     `json:"name,omitempty"`
	Labels    map[string]string          `json:"labels,omitempty"`
	Where     string                     `json:"where,omitempty"` // file and line, in an exploration
	Marks     map[string]string          `json:"marks,omitempty"` // only on the wire; see args.WithMarks
	After     *Seconds                   `json:"after,omitempty"`
	At        time.Time                  `json:"at,omitzero"`
	Within    *Within                    `json:"within,omitempty"`
	Reason    string                     `json:"reason,omitempty"`    // of a cancel, also in an offer
	Stay      bool                       `json:"stay,omitempty"`      // of an act or an idle: the method must not rest
	Answers   []Answered                 `json:"answers,omitzero"`    // of a run, or the done of a wait
	Of        int64                      `json:"of,omitempty"`        // the request that is abandoned, or has taken an answer
	Start     int64                      `json:"start,omitempty"`     // the request of a run that has started the invocation of an attach or a began
	Topic     string                     `json:"topic,omitempty"`     // of a publish, a subscribe or an unsubscribe
	Map       string                     `json:"map,omitempty"`       // the name of a map or a log
	Limit     int                        `json:"limit,omitempty"`     // of the entries of a map, a log or an index
	Text      string                     `json:"text,omitempty"`      // of a preview, a log or a reject
	Rehearsal int64                      `json:"rehearsal,omitempty"` // numbers the code of a check or a rehearse, for its runs
	Used      bool                       `json:"used,omitempty"`      // of a uses_placeholder or an event
	Steps     []string                   `json:"steps,omitempty"`     // of a tested: those of Problem
	Cursor    string                     `json:"cursor,omitempty"`    // of a select, a count, a follow or a watch
	Types     map[string]*Type           `json:"types,omitempty"`     // of a hello, a check or a rehearse

	RunToken dispatch.Handle `json:"run_token,omitzero"` // ties a request to a start, in the answer to a start, and in attach, status and stop
}

// HelloOp has the members of hello, which each side sends first.
type HelloOp struct {
	V     int    `json:"v,omitempty"`
	SDK   string `json:"sdk,omitempty"`
	Build string `json:"version,omitempty"`
	Runs  int    `json:"runs,omitempty"`

	// Full says that the application handles the ops log, interrupt, again and decode, examines settlements, lets attempts of actions
	// finish, and names the steps that have caused an error. A small SDK leaves all that out.
	Full bool `json:"full,omitempty"`
	// Erases says that the application handles the op erase.
	Erases bool `json:"erases,omitempty"`
}

// ErasedOp has the member of erased, which answers the op erase.
type ErasedOp struct {
	Databases int `json:"databases,omitempty"` // in which the statement has committed
}

// CheckOp has the members of check and rehearse.
type CheckOp struct {
	Serving bool     `json:"serving,omitempty"` // the check is that of serve
	Without []string `json:"without,omitempty"` // the types that the application cannot run
	Sample  string   `json:"sample,omitempty"`
	File    *string  `json:"file,omitempty"` // the text of a saved run
	Ignore  []string `json:"ignore,omitempty"`
}

// ConvertOp has the members of convert, which asks for one conversion of state, and of its answer converted.
type ConvertOp struct {
	StateVersion int      `json:"state_version,omitempty"` // to which the conversion leads
	Reads        []string `json:"reads,omitempty"`         // the fields that it has read
}

// RunOp has the members of run, with which the engine begins an attempt.
type RunOp struct {
	Read      bool            `json:"read,omitempty"`
	Answer    bool            `json:"answer,omitempty"`
	Deferred  bool            `json:"deferred,omitempty"`  // the method was deferred
	Retrying  bool            `json:"retrying,omitempty"`  // an action of the run may have to wait for its next attempt
	Root      string          `json:"root,omitempty"`      // a caller may repeat the run with the same keys
	Owner     string          `json:"owner,omitempty"`     // of the keys that its transactions write
	Prefix    string          `json:"prefix,omitempty"`    // of those keys, in an exploration
	Committed bool            `json:"committed,omitempty"` // see dispatch.Undone
	Since     string          `json:"since,omitempty"`     // likewise
	Due       time.Time       `json:"due,omitzero"`
	Waived    []string        `json:"waived,omitempty"`   // the causes for which the application must not park the run
	Accepts   bool            `json:"accepts,omitempty"`  // an operator has accepted any other cause too
	Progress  json.RawMessage `json:"progress,omitempty"` // of an undo: the last that its action has saved
	Dry       bool            `json:"dry,omitempty"`      // a dry pass of a worker
	FromNewer bool            `json:"from_newer,omitempty"`
	Describes bool            `json:"describes,omitempty"` // the steps are to have Defaults
	UniqueID  string          `json:"unique_id,omitempty"` // no other run of the workflow has it
}

// EndOp has the member of end, with which the application ends an attempt.
type EndOp struct {
	Discarded  bool `json:"discarded,omitempty"`   // with an error: fields had changes that Set and Unset lack
	InActivate bool `json:"in_activate,omitempty"` // the error is that of the hook activate

	Tail *Target `json:"tail,omitempty"`
}

// DoneOp has the members of done, which answers a request.
type DoneOp struct {
	Unknown bool `json:"unknown,omitempty"` // the action may have happened; in a decoded, the decoder is unknown
	First   *int `json:"first,omitempty"`   // the position of the answer to a wait for any
	Guess   bool `json:"guess,omitempty"`   // the step has a placeholder: see rehearsal.Placeholder
	Other   bool `json:"other,omitempty"`   // with Guess: it is rehearsal.OtherPlaceholder

	Began *bool `json:"began,omitempty"` // the start of a client has created the run
	More  bool  `json:"more,omitempty"`  // a scan has ended because of its Bytes

	// ClosesUnless is set if a refusal closes the key of this attempt (dispatch.Action.ClosesKey). It has the classes of SQLSTATE that are no refusals.
	ClosesUnless string `json:"closes_unless,omitempty"`
	Finishes     bool   `json:"finishes,omitempty"` // only its time-out interrupts this attempt
	// DefaultTimeout is dispatch.Action.DefaultTimeout. The SDK enforces it as a ProgressTimeout, and Finishes ends with the first save.
	DefaultTimeout Seconds `json:"default_timeout,omitempty"`
}

// CancelOp has the members of cancel, from either side.
type CancelOp struct {
	Invs      []string `json:"invs,omitempty"`
	Suspended bool     `json:"rests,omitempty"` // the workflow is suspended, and its run leaves memory
}

// StepOp has the members that act, call, tell, delegate and the other steps have in common.
type StepOp struct {
	Undo     *Undo           `json:"undo,omitempty"`
	NewRun   bool            `json:"new_run,omitempty"`   // a start may take the id of an ended run
	BriefKey bool            `json:"brief_key,omitempty"` // the SDK has made up the key
	Declared declaration     `json:"declared,omitempty"`
	CleanUp  bool            `json:"clean_up,omitempty"` // the step begins in a scope for clean-up
	Defaults json.RawMessage `json:"defaults,omitempty"` // see replay.Input
}

// ActOp has the members of act, which begins an action.
type ActOp struct {
	Under       *Limit   `json:"under,omitempty"`
	Also        []Limit  `json:"also,omitempty"` // the limits of an action besides Under
	Backoff     *Backoff `json:"backoff,omitempty"`
	Transaction bool     `json:"transaction,omitempty"` // the action commits its key
	AtMostOnce  bool     `json:"at_most_once,omitempty"`
	Tool        bool     `json:"tool,omitempty"` // of an agent
}

// ActedOp has the members of acted, which ends an attempt of an action.
type ActedOp struct {
	Happened bool            `json:"happened,omitempty"` // the error is about the result of the action
	Ending   *Ending         `json:"ending,omitempty"`
	Unused   dispatch.Unused `json:"unused,omitempty"`

	// A small SDK may send these, and Retry, in place of Ending.
	RolledBack bool `json:"rolled_back,omitempty"` // the attempt whose error is reported has certainly had no effect
	Unexpected bool `json:"unexpected,omitempty"`  // with Retry: the program has not declared the error
}

// AskOp has the members of ask.
type AskOp struct {
	Shape json.RawMessage `json:"shape,omitempty"`
	Batch *Batch          `json:"batch,omitempty"`
	Waits bool            `json:"waits,omitempty"` // the wait for the answer follows at once
}

// WaitOp has the members of wait.
type WaitOp struct {
	All []json.RawMessage `json:"all,omitzero"`
	Any []json.RawMessage `json:"any,omitzero"`
}

// OfferOp has the members of offer and request.
type OfferOp struct {
	UnlessEnded bool   `json:"unless_ended,omitempty"` // see engine.Offer
	NextRun     bool   `json:"next_run,omitempty"`     // the event may start the next run
	Reply       bool   `json:"reply,omitempty"`
	Cancels     bool   `json:"cancels,omitempty"`
	Action      string `json:"action,omitempty"` // with Reply: the key of the action that makes the request, in the run Of; of a read, its name
}

// ScheduleOp has the members of schedule.
type ScheduleOp struct {
	Every   Seconds `json:"every,omitempty"`
	Months  int     `json:"months,omitempty"`
	Cron    string  `json:"cron,omitempty"`
	Zone    string  `json:"zone,omitempty"`
	Misfire string  `json:"misfire,omitempty"`
	Overlap string  `json:"overlap,omitempty"`

	EachWithin Seconds `json:"each_within,omitempty"` // the deadline of each firing
}

// IdleOp has the members of idle, from either side.
type IdleOp struct {
	Ahead   []json.RawMessage `json:"ahead,omitempty"`   // see ahead.go
	Threads bool              `json:"threads,omitempty"` // the run has threads that Pawl has not started
}

// PatchedOp has the member of patched.
type PatchedOp struct {
	Stack string `json:"stack,omitempty"` // stands for the place of the patch
}

// MembersOp has the members of the op members, which says how a value fits its type.
type MembersOp struct {
	Lost    []string `json:"lost,omitempty"`    // see replay.Run.Decoded
	Renamed bool     `json:"renamed,omitempty"` // the type has a member that the value lacks
}

// EntriesOp has the members of scan and entries, which read a map and a log.
type EntriesOp struct {
	Numbers  bool  `json:"numbers,omitempty"`  // the keys of a scan are integers
	Bytes    int   `json:"bytes,omitempty"`    // a scan ends with the entry that reaches this size
	Position int64 `json:"position,omitempty"` // in a log
}

// SelectOp has the members of select and count, which read an index.
type SelectOp struct {
	Type  string          `json:"type,omitempty"` // also of a convert
	From  json.RawMessage `json:"from,omitempty"`
	Below json.RawMessage `json:"below,omitempty"`

	Having     map[string]json.RawMessage `json:"having,omitempty"` // the values of other fields
	Descending bool                       `json:"descending,omitempty"`
	Fields     []string                   `json:"fields,omitempty"` // that each actor comes with
}

// ReadOp has the member of a read, which also has those of the op that it names.
type ReadOp struct {
	Inner string `json:"inner,omitempty"` // that op
}

// FollowOp has the members of follow, watch and forget.
type FollowOp struct {
	Reader int64 `json:"reader,omitempty"` // numbers a follow or a watch
	Place  bool  `json:"place,omitempty"`  // a reader without a position gets its cursor at once
}

// LogOp has the members of log, which carries a message of the engine's logger.
type LogOp struct {
	Level      string      `json:"level,omitempty"`      // warning or error
	Attributes [][2]string `json:"attributes,omitempty"` // names and values, in their order
}
