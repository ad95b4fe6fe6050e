package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// Notice is the body of a POST. Its counts are those at the time of sending. Long texts end with "...".
type Notice struct {
	ID    string    `json:"id"`   // is the same if the notice is sent again
	Text  string    `json:"text"` // one message for a chat
	App   string    `json:"app"`
	Event string    `json:"event"` // parked, held, report, failing, over, given_up, blocked, behind or fault
	Cause string    `json:"cause"` // selects the invocations in a filter, except with the last three events
	Count int       `json:"count"`
	Held  int       `json:"held,omitempty"` // other requests that wait for these
	Since time.Time `json:"since"`

	// The remaining fields describe the oldest invocation. For a report that is the invocation which has had the effect.
	Workflow string `json:"workflow,omitempty"`
	Method   string `json:"method,omitempty"` // as in "Order.Ship", if it is no run
	Example  string `json:"example"`          // as in "order/ann"
	Step     string `json:"step,omitempty"`   // at which a run is parked, or the action that keeps failing
	Error    string `json:"error"`

	mixed  bool           // the invocations have several methods
	advice *report.Advice // for blocked work, an actor that falls behind, and a fault
}

// postTimeout bounds one POST.
const postTimeout = 10 * time.Second

func (a *announcer) noticeOf(id, name string, p *report.Problem) *Notice {
	n, of := &Notice{ID: id, App: a.App, Event: "parked", Cause: p.Cause, Count: p.Count, Held: p.Held, Since: p.Since, Error: p.Error, mixed: len(p.Methods) > 1}, p.Name
	if isFault(name) {
		n.Event, n.advice = eventFault, p.Advice
		return n // it has no invocation
	}
	if p.Report != nil {
		n.Event, of = "report", p.Report.Of
	} else if p.Hold != nil {
		n.Event = eventHeld
	}
	if n.Example = of.Type + "/" + of.Actor; of.Method == engine.WorkflowMethod {
		n.Workflow = of.Type
	} else {
		n.Method = strings.TrimSuffix(of.Type+"."+of.Method, "."+engine.UndoMethod)
	}
	if isBlocked(name) {
		n.Event, n.advice = eventBlocked, p.Advice
	} else if isBehind(name) {
		n.Event, n.advice = eventBehind, p.Advice
		return n // its oldest invocation has ended by now, and has no step to name
	}
	if p.InTrouble > 0 {
		n.Event, n.Step = eventFailing, p.Action
	} else if id, err := engine.ParseID(p.ID); err == nil {
		if in, _ := a.worker.Session().Operator().Invocation(a.life, id); len(in.At) > 0 { // it may have been resumed
			n.Step = in.At[0]
		}
	}
	return n
}

// fit shortens the texts of the application, and sets Text.
func (n *Notice) fit(r room) {
	for _, name := range []*string{&n.App, &n.Workflow, &n.Method, &n.Example, &n.Step} {
		*name = shortened(*name, r.name)
	}
	n.Error = shortened(n.Error, r.error)
	n.Text = n.sentence(r)
}

// sentence returns "shop: 12 runs of order are parked at ship, such as order/ann: the error", and the command that lists them.
func (n *Notice) sentence(r room) string {
	switch n.Event {
	case eventHeld:
		return n.heldSentence()
	case eventFailing, eventOver, eventGivenUp:
		return n.troubleSentence()
	case eventBlocked:
		return n.blockedSentence(r)
	case eventFault:
		return n.faultSentence(r)
	case eventBehind:
		return n.behindSentence(r)
	}
	noun, state, list := "call", "parked", "invocations"
	if n.Event == "report" {
		noun, state = "report", "waiting for a decision"
	} else if n.Workflow != "" {
		noun, list = "run", "runs"
	}
	if n.Step != "" {
		state += " at " + plain(n.Step)
	}
	of, example := plain(n.Workflow+n.Method), plain(n.Example)
	subject := fmt.Sprintf("%d %ss of %s are %s, such as %s", n.Count, noun, of, state, example)
	if n.Count == 1 {
		subject = fmt.Sprintf("a %s of %s is %s (%s)", noun, of, state, example)
	} else if n.mixed {
		subject, list = fmt.Sprintf("%d runs, undos or calls are parked with one error, such as %s", n.Count, example), "invocations"
	}
	return fmt.Sprintf("%s: %s: %s\npawl %s ls --cause %s --status parked", plain(n.App), subject, plain(n.Error), list, n.Cause)
}

// eventHeld is the event for methods that hold their actors.
const eventHeld = "held"

func (n *Notice) heldSentence() string {
	subject := fmt.Sprintf("%s is held by %s", plain(n.Example), plain(n.Method))
	if n.Count > 1 {
		subject = fmt.Sprintf("%d actors are held by %s, such as %s", n.Count, plain(n.Method), plain(n.Example))
	}
	return fmt.Sprintf("%s: %s, and %d request(s) wait: %s\npawl problems", plain(n.App), subject, n.Held, plain(n.Error))
}

// A redirect would turn the POST into a GET, whose success says nothing.
var client = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

var errTooLarge = errors.New("send the notice: the receiver answers 413, so the next attempt is shorter")

// post sends a notice. Its error does not have the URL.
func (a *announcer) post(n *Notice) error {
	ctx, cancel := context.WithTimeout(a.life, postTimeout)
	defer cancel()
	body, _ := json.Marshal(n) // it has only strings, a number and a time
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, a.URL, bytes.NewReader(body))
	if err != nil {
		return errors.New("send the notice: the URL is malformed")
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Idempotency-Key", n.ID)
	r.Close = true
	answer, err := client.Do(r)
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	if err != nil {
		return fmt.Errorf("send the notice: %w", err)
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusRequestEntityTooLarge {
		return errTooLarge
	}
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("send the notice: the receiver answers %s", answer.Status)
	}
	return nil
}
