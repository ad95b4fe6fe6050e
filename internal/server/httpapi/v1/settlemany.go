package v1

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/findings"
)

// SettleMany is the body of POST /v1/invocations:settle. It has a file of findings, or a filter with one finding for all. A filter
// without a finding stops the attempts of its invocations, and lists their actions in doubt.
type SettleMany struct {
	CSV    []byte            `json:"csv,omitzero"`
	Filter map[string]string `json:"filter,omitempty"` // without a status it selects parked invocations
	Step   string            `json:"step,omitempty"`   // * stands for any text
	Answer
	NewKey bool `json:"new_key,omitempty"`
	// Asked is a time before the provider was asked. A finding without the mark seen only settles an action that has had no attempt since.
	Asked time.Time `json:"asked,omitzero"`
	// Keys, if set, limits the settlements to those that a dry run has shown.
	Keys   []string `json:"keys,omitempty"`
	DryRun bool     `json:"dry_run,omitempty"`
}

// MostCSV bounds SettleMany.CSV. In base64 that is the usual limit of a body.
const MostCSV = (4<<20 + bodySlack) / 4 * 3

// The body of a settlement has a limit of its own, since the keys of the plan come on top of a file that has passed that plan.
const settleManyPath, mostSettleBody = "/v1/invocations:settle", 16 << 20

// TooLargeCSV is the text of the error for a file above MostCSV.
const TooLargeCSV = "nothing is settled, since the file has more than 3 MB: divide it, and keep the header in each part"

// SettledMany is the answer to SettleMany.
type SettledMany struct {
	Items []SettledKey `json:"items"`
	// Trying counts the invocations of the filter whose actions in doubt are not listed, since their attempts have not stopped.
	Trying int `json:"trying,omitempty"`
	// A request without a finding gets the file to fill in, and the time for SettleMany.Asked.
	CSV   string    `json:"csv,omitempty"`
	Asked time.Time `json:"asked,omitzero"`
}

// SettledKey is what happens to one key.
type SettledKey struct {
	findings.Question
	Line    int      `json:"line,omitempty"`    // in the file
	Finding string   `json:"finding,omitempty"` // in words
	State   KeyState `json:"state"`
	Why     string   `json:"why,omitempty"`

	of      *engine.Info
	outcome *engine.Outcome
}

// KeyState is the state of a SettledKey.
type KeyState string

// The states.
const (
	KeyInDoubt    KeyState = "in_doubt"     // it has no finding
	KeyNotInDoubt KeyState = "not_in_doubt" // it is settled already, its action has ended, or it is unknown
	KeyLeftOut    KeyState = "left_out"     // its finding may be outdated, or could not be recorded
	KeyPlanned    KeyState = "planned"
	KeyRecorded   KeyState = "recorded" // the code has not examined the finding yet
	KeyRejected   KeyState = "rejected" // by the code
	KeySettled    KeyState = "settled"
)

func (in *SettleMany) hasFinding() bool { return in.Value != nil || in.Error != nil || in.NewKey }

// clockSlack is the time by which the clock of an operator or of a leader may be ahead.
const clockSlack = 5 * time.Second

func (in *SettleMany) check() error {
	switch hasFile := in.CSV != nil; {
	case hasFile == (len(in.Filter) > 0):
		return problem(CodeBadRequest, "the body needs either csv or a filter")
	case len(in.CSV) > MostCSV:
		return problem(engine.ErrTooLarge, TooLargeCSV)
	case hasFile && (in.hasFinding() || in.Step != ""):
		return problem(CodeBadRequest, "the file has the findings, so the body has no step, value, error or new_key")
	case in.hasFinding() && (in.Step == "" || in.Asked.IsZero()):
		return problem(CodeBadRequest, "a finding for a filter needs step and asked: send the filter alone first, whose answer has both")
	case in.Step != "" && !in.hasFinding():
		return problem(CodeBadRequest, "a step goes with a finding: the filter alone stops and lists all actions of its invocations")
	case time.Until(in.Asked) > clockSlack:
		return problem(CodeBadRequest, "the provider cannot have been asked at %s, which is in the future: check the time zone", in.Asked.Format(time.RFC3339))
	}
	return nil
}

// settleMany serves POST /v1/invocations:settle.
func (h *Handler) settleMany(w http.ResponseWriter, r *http.Request) error {
	var in SettleMany
	if err := body(r, &in); err != nil {
		return err
	}
	if err := in.check(); err != nil {
		return err
	}
	patient(w)
	plan := h.listDoubts
	if in.CSV != nil {
		plan = h.planFile
	} else if in.hasFinding() {
		plan = h.planFilter
	}
	out, err := plan(r.Context(), &in)
	if err != nil {
		return err
	}
	if !in.DryRun {
		leaveOutOthers(out.Items, in.Keys)
		h.settlePlanned(r.Context(), out.Items)
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, out)
}

func leaveOutOthers(items []SettledKey, keys []string) {
	slices.Sort(keys)
	for i := range items {
		x := &items[i]
		if _, isShown := slices.BinarySearch(keys, x.Key); keys != nil && !isShown && x.State == KeyPlanned {
			x.State, x.Why = KeyLeftOut, "it was not in the plan"
		}
	}
}

// settlePlanned records the planned findings of each invocation together, and then waits for the verdicts of the code.
func (h *Handler) settlePlanned(ctx context.Context, items []SettledKey) {
	var list []*engine.Info
	planned := map[*engine.Info][]*SettledKey{}
	for i := range items {
		if x := &items[i]; x.State == KeyPlanned {
			if planned[x.of] = append(planned[x.of], x); len(planned[x.of]) == 1 {
				list = append(list, x.of)
			}
		}
	}
	others, resuming := lastCallsApart(list)
	h.eachInOrder(others, func(op engine.Operator, of *engine.Info) { recordFindings(ctx, op, planned[of], true) })
	h.eachInOrder(resuming, func(op engine.Operator, of *engine.Info) { recordFindings(ctx, op, planned[of], false) })
	deadline := time.Now().Add(parkWait)
	h.eachInOrder(list, func(op engine.Operator, of *engine.Info) {
		if planned[of][0].State != KeyRecorded {
			return
		}
		if doubts, err := awaitVerdict(ctx, op, of, deadline); err == nil { // else the keys stay KeyRecorded
			noteVerdicts(planned[of], doubts)
		}
	})
}

// lastCallsApart chooses one call of each run to resume that run. An earlier resume would give the other calls further attempts.
func lastCallsApart(list []*engine.Info) (others, resuming []*engine.Info) {
	last := map[engine.ID]*engine.Info{}
	for _, in := range list {
		if !in.CallOf.IsZero() && in.Passed == "" {
			last[in.CallOf] = in
		}
	}
	for _, in := range list {
		if call := last[cmp.Or(in.CallOf, in.Request.ID)]; call != nil && call != in {
			others = append(others, in)
		} else {
			resuming = append(resuming, in)
		}
	}
	return others, resuming
}

func recordFindings(ctx context.Context, op engine.Operator, keys []*SettledKey, staysParked bool) {
	all := make([]engine.Settlement, len(keys))
	for i, x := range keys {
		all[i] = engine.Settlement{Step: x.Step, Seen: x.Seen, Outcome: x.outcome}
	}
	all[0].More, all[0].StaysParked = all[1:], staysParked
	err := ctx.Err()
	if err == nil {
		err = op.Settle(ctx, keys[0].of.Request.ID, all[0])
	}
	for _, x := range keys {
		if x.State = KeyRecorded; err != nil {
			x.State, x.Why = KeyLeftOut, problemOf(refused(err)).Detail
		}
	}
}

func noteVerdicts(keys []*SettledKey, doubts []engine.Doubt) {
	byKey := map[string]engine.Doubt{}
	for _, d := range doubts {
		byKey[d.Key] = d
	}
	for _, x := range keys {
		switch x.Unaccepted, x.Rejected = byKey[x.Key].Unaccepted, byKey[x.Key].Rejected; {
		case x.Rejected != "":
			x.State, x.Why = KeyRejected, x.Rejected
		case !x.Unaccepted:
			x.State = KeySettled
		}
	}
}
