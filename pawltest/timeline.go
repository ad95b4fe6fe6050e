package pawltest

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

// kind is the kind of an event.
type kind int

const (
	sent       kind = iota // by sent calls or tells, or recorded its writes so far
	begins                 // by begins
	ended                  // the outcome of by is recorded
	answered               // the client gets the outcome of by
	parked                 // by was given up
	marked                 // by has passed MayFail
	acted                  // the code of an action of by has run
	answerLost             // and its answer is lost
	died                   // a worker, or the process, has died
	started                // and has started again
)

// event is an event of a run.
type event struct {
	when       time.Duration // virtual, since the run began
	kind       kind
	by         *attempt // nil: the client, or the world
	at         *place   // of a death, nil if the scenario asked for it
	effects    engine.Effects
	outcome    *engine.Outcome
	text       string
	atMostOnce bool // of the action whose answer is lost
	replayed   bool // the attempt is a replay after a step
	again      bool // an earlier attempt had started; set for the timeline
	wakes      bool // that attempt was suspended; set for the timeline
}

// note records an event.
func (w *World) note(e event) {
	e.when = w.now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.mu.ending {
		w.mu.events = append(w.mu.events, e)
	}
}

// noteEffects records the effects that an attempt has sent; nil is the client.
func (w *World) noteEffects(by *attempt, e *engine.Effects) {
	w.note(event{kind: sent, by: by, effects: engine.Effects{
		Writes:    append([]engine.Write(nil), e.Writes...),
		Reminders: append([]engine.ReminderChange(nil), e.Reminders...),
		Requests:  append([]*engine.Request(nil), e.Requests...),
		Stops:     e.Stops,
		Offers:    e.Offers,
		Progress:  e.Progress,
	}})
}

// Timeline returns the events so far as text, one per line.
func (w *World) Timeline() string {
	w.mu.Lock()
	events := w.mu.events
	w.mu.Unlock()
	return timeline(events)
}

// line is a line of a timeline.
type line struct {
	when      time.Duration
	who, what string
}

// timeline returns events as text: the method on the left, and its action on the right.
func timeline(events []event) string {
	var lines []line
	begun, suspended := map[stepOf]bool{}, map[engine.ID]bool{}
	for _, e := range events {
		if g := e.effects.Progress; g != nil && g.Idle == engine.Suspends && e.by != nil {
			suspended[e.by.ID] = true
		}
		if e.kind == begins {
			k := stepOf{e.by.ID, e.by.Step}
			e.again, e.wakes, begun[k], suspended[e.by.ID] = begun[k] && e.by.n > 1, suspended[e.by.ID], true, false
		}
		for _, l := range e.lines() {
			l.when = e.when
			lines = append(lines, l)
		}
	}
	width := 0
	for _, l := range lines {
		width = max(width, utf8.RuneCountInString(l.who))
	}
	width = min(width, 40)
	var b strings.Builder
	last := time.Duration(0)
	for _, l := range lines {
		if l.when != last {
			fmt.Fprintf(&b, "    ... %v later\n", (l.when - last).Round(time.Millisecond))
			last = l.when
		}
		if l.who == "" {
			fmt.Fprintf(&b, "    ------ %s\n", l.what)
			continue
		}
		fmt.Fprintf(&b, "    %-*s  %s\n", width, l.who, l.what)
	}
	return b.String()
}

// lines returns the lines of an event in a timeline.
func (e *event) lines() []line {
	who := "client"
	if e.by != nil {
		who = nameOf(e.by.Request)
	}
	switch e.kind {
	case sent:
		return e.sentLines(who)
	case begins:
		return []line{{who: who, what: e.beginning()}}
	case ended:
		return e.endLines(who)
	case answered:
		return []line{{who: "client", what: "gets " + result(e.outcome)}}
	case parked:
		return []line{{who: who, what: "is parked: " + e.text}}
	case acted:
		if e.isUnconfirmed() {
			return []line{{who: who, what: fmt.Sprintf("learns that %q is unconfirmed", e.text)}}
		}
		return []line{{who: who, what: fmt.Sprintf("does %q, with %s", e.text, result(e.outcome))}}
	case answerLost:
		return []line{{what: fmt.Sprintf("the action %q has happened, and its answer is lost, as by a time-out", e.text)}}
	case marked:
		return []line{{who: who, what: "is past " + e.text}}
	case died:
		if e.at == nil {
			return []line{{what: e.text}}
		}
		return []line{{what: e.text + ", " + e.at.String()}}
	case started:
		return []line{{what: e.text}}
	}
	return nil
}

// beginning returns the text for the beginning of an attempt. It mentions the
// number of the attempt only if an earlier one had started.
func (e *event) beginning() string {
	if e.replayed {
		return "is replayed from its top"
	}
	if e.wakes {
		return "wakes, and runs from its top"
	}
	if e.again {
		return fmt.Sprintf("begins again (attempt %d)%s", e.by.n, argument(e.by.Payload))
	}
	if u := e.by.Undo; u != nil && u.When == engine.UndoDeferred {
		return "begins as a deferred method"
	}
	if e.by.Undo != nil {
		return "begins as an undo" + argument(e.by.Payload)
	}
	if a := e.by.After; a != nil && a.Failure != nil {
		return "begins: " + a.Failure.Message
	}
	return "begins" + argument(e.by.Payload)
}

func (e *event) sentLines(who string) []line {
	var lines []line
	if w := writes(e.effects.Writes); w != "" {
		lines = append(lines, line{who: who, what: "records" + w})
	}
	for _, r := range e.effects.Requests {
		lines = append(lines, line{who: who, what: sends(r)})
	}
	lines = append(lines, offers(who, e.effects.Offers)...)
	for range e.effects.Stops {
		lines = append(lines, line{who: who, what: "cancels an invocation"})
	}
	if g := e.effects.Progress; g != nil && g.Undo != nil && g.Undo.Undo.When == engine.UndoDeferred {
		lines = append(lines, line{who: who, what: "defers " + g.Undo.Method})
	} else if g != nil && g.Undo != nil {
		lines = append(lines, line{who: who, what: "keeps the undo " + call(g.Undo)})
	} else if g != nil && g.Ask != nil {
		lines = append(lines, line{who: who, what: fmt.Sprintf("%s %q", e.asks(), g.Ask.Name) + argument(g.Ask.Subject)})
	}
	return append(append(lines, waitLines(who, e.effects.Progress)...), reminders(who, e.effects.Reminders)...)
}

func (e *event) asks() string {
	if e.by != nil && e.by.IsRun() {
		return "asks for the event"
	}
	return "asks"
}

// waitLines returns the lines for the sleeps and the suspension of a workflow's run. g may be nil.
func waitLines(who string, g *engine.Progress) (lines []line) {
	if g == nil {
		return nil
	}
	for _, r := range g.Results {
		if r.Note == engine.NoteSleep && !r.Next.IsZero() {
			lines = append(lines, line{who: who, what: fmt.Sprintf("sleeps until %s (%s)", r.Next.UTC().Format(time.DateTime), r.Name)})
		}
	}
	if g.Idle == engine.Suspends {
		lines = append(lines, line{who: who, what: "goes to disk"})
	}
	return lines
}

func (e *event) endLines(who string) []line {
	var lines []line
	for _, r := range e.effects.Requests {
		lines = append(lines, line{who: who, what: sends(r)})
	}
	lines = append(lines, reminders(who, e.effects.Reminders)...)
	lines = append(lines, offers(who, e.effects.Offers)...)
	what := "returns " + result(e.outcome)
	if t := e.outcome.Tail; t != nil {
		what = "ends as " + call(t)
	}
	if w := writes(e.effects.Writes); w != "" {
		what += ", and records" + w
	}
	return append(lines, line{who: who, what: what})
}

func offers(who string, all []engine.Offer) (lines []line) {
	for _, o := range all {
		what := fmt.Sprintf("offers the event %q to %v", o.Name, o.Actor)
		switch o.Kind {
		case engine.OfferRequest:
			what = fmt.Sprintf("requests %q from %v", o.Name, o.Actor)
		case engine.OfferReply:
			what = fmt.Sprintf("replies to %q", o.Name)
		case engine.OfferCancel:
			what = fmt.Sprintf("leaves a cancellation for %v", o.Actor)
		case engine.OfferWithdrawal:
			if o.Name == engine.StartName { // it only reads the reply to a start
				continue
			}
			what = fmt.Sprintf("withdraws the request %q from %v", o.Name, o.Actor)
		case engine.OfferRejection:
			what = fmt.Sprintf("rejects %q", o.Name)
		case engine.OfferStart:
			what = fmt.Sprintf("asks for a new run of %v", o.Actor)
		case engine.OfferEvent:
		}
		lines = append(lines, line{who: who, what: what + argument(o.Value)})
	}
	return lines
}

func reminders(who string, changes []engine.ReminderChange) []line {
	var lines []line
	for _, c := range changes {
		verb := "sets"
		if c.Remove {
			verb = "removes"
		}
		lines = append(lines, line{who: who, what: fmt.Sprintf("%s the reminder %q of %v", verb, c.Name, c.Actor)})
	}
	return lines
}

// sends returns the text for a request that was sent.
func sends(r *engine.Request) string {
	if r.Delegation != nil {
		return "delegates " + call(r)
	}
	if r.Method == engine.WorkflowMethod {
		return "starts " + call(r)
	}
	verb := "calls "
	if r.Kind == engine.KindTell {
		verb = "tells "
	}
	if r.Once && !r.Unnamed {
		return verb + "once " + call(r)
	}
	return verb + call(r)
}

func call(r *engine.Request) string { return nameOf(r) + "(" + value(r.Payload) + ")" }

func nameOf(r *engine.Request) string { return wording.Call(r.Actor.Type, r.Actor.ID, r.Method) }

func argument(payload []byte) string {
	if len(payload) == 0 {
		return ""
	}
	return " with " + value(payload)
}

func result(o *engine.Outcome) string {
	switch {
	case o.Failure != nil:
		return fmt.Sprintf("the error %q", cut(failureText(o.Failure)))
	case len(o.Value) == 0:
		return "nothing"
	}
	return value(o.Value)
}

func failureText(f *engine.Failure) string {
	if f.Message == "" {
		return f.Code
	}
	return f.Message
}

func writes(ws []engine.Write) string {
	var b strings.Builder
	for i, w := range ws {
		if i > 0 {
			b.WriteByte(',')
		}
		key := w.Field
		if w.InMap {
			key = fmt.Sprintf("%s[%s]", w.Field, cut(w.Entry))
		}
		switch w.Op {
		case engine.Put:
			fmt.Fprintf(&b, " %s = %s", key, value(w.Value))
		case engine.Delete:
			fmt.Fprintf(&b, " no %s", key)
		case engine.Clear:
			fmt.Fprintf(&b, " an empty %s", w.Field)
		}
	}
	return b.String()
}

// value returns an encoded value as text, shortened if it is long.
func value(b []byte) string {
	if r, isLarge := large.Parse(b); isLarge {
		if head := strings.ToValidUTF8(string(r.Head), ""); len(head) > len(r.Head)-utf8.UTFMax { // only its last character may be cut
			return fmt.Sprintf("%s (%d bytes)", cut(head), r.Size)
		}
		return fmt.Sprintf("%d bytes", r.Size)
	}
	if !utf8.Valid(b) {
		return fmt.Sprintf("%d bytes", len(b))
	}
	return cut(string(b))
}

func cut(s string) string {
	const most = 60
	if utf8.RuneCountInString(s) <= most {
		return s
	}
	return string([]rune(s)[:most]) + "..."
}
