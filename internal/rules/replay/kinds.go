package replay

// Kind says what a step is. The numbers are stored.
type Kind uint8

// The kinds of steps.
const (
	Action          Kind = iota // whose code is a closure, so that only its undo has an input
	ActionWithInput             // it shares its names with Action
	Call
	ReadOnlyCall // it shares its names with Call
	Tell
	Offer
	Schedule
	Cancel
	Delegate
	Sleep
	Question
	All
	Any
	Read
	AllDelegates // All for delegates only; it shares its names with All
	DropUndos
	Append // of an entry to the run's log
)

var kinds = [...]struct {
	word                 string
	effect, result, wait bool
}{
	Action:          {word: "action", effect: true, result: true},
	ActionWithInput: {word: "action", effect: true, result: true},
	Call:            {word: "call", effect: true, result: true},
	ReadOnlyCall:    {word: "call", result: true},
	Tell:            {word: "tell", effect: true},
	Offer:           {word: "offer", effect: true},
	Schedule:        {word: "schedule", effect: true},
	Cancel:          {word: "cancel", effect: true},
	Delegate:        {word: "delegate", effect: true, result: true, wait: true},
	Sleep:           {word: "sleep", wait: true},
	Question:        {word: "question", result: true, wait: true},
	All:             {word: "all", wait: true},
	Any:             {word: "any", result: true, wait: true},
	Read:            {word: "read", result: true},
	AllDelegates:    {word: "all", wait: true},
	DropUndos:       {word: "drop", effect: true},
	Append:          {word: "append", effect: true},
}

// String returns the word for a kind. The ids of stored notes are derived from it.
func (k Kind) String() string { return kinds[k].word }

// HasEffect reports whether a step of the kind changes something outside of the run.
func (k Kind) HasEffect() bool { return kinds[k].effect }

// lacksInput reports whether only their order tells two steps of the kind with one name apart.
func (k Kind) lacksInput() bool { return k == Action || k == Sleep || k == Question }

// MayReplaceWork reports whether a step of the kind has an effect that an earlier step with another name could have had.
func (k Kind) MayReplaceWork() bool { return kinds[k].effect && k != DropUndos }

// takesTime reports whether other steps may begin and end while a step of the kind is open.
func (k Kind) takesTime() bool { return kinds[k].wait || kinds[k].result && k != Read }
