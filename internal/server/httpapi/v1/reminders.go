package v1

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/rules/cron"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Reminder is a durable timer of an actor.
type Reminder struct {
	Name    string          `json:"name"`
	Method  string          `json:"method"`
	Input   json.RawMessage `json:"input,omitempty"`
	Next    time.Time       `json:"next,omitzero"` // zero while it is paused
	Last    time.Time       `json:"last,omitzero"`
	Every   string          `json:"every,omitempty"` // a duration; empty, without cron: once
	Cron    string          `json:"cron,omitempty"`
	Zone    string          `json:"zone,omitempty"` // of cron; empty: UTC
	Misfire string          `json:"misfire,omitempty"`
	Overlap string          `json:"overlap,omitempty"`
	Within  string          `json:"within,omitempty"` // from each firing to its deadline
	Paused  bool            `json:"paused,omitempty"`
	Edited  bool            `json:"edited,omitempty"` // it was set over this API

	InputLarge *Large `json:"input_large,omitempty"`
}

// SetReminder is the body of PUT .../reminders/{name}. Without a method, it changes only the
// given parts of an existing reminder.
type SetReminder struct {
	Method  string          `json:"method,omitempty"`
	Input   json.RawMessage `json:"input,omitempty"`
	Delay   string          `json:"delay,omitempty"` // until the first firing, or
	At      string          `json:"at,omitempty"`    // when it is
	Every   string          `json:"every,omitempty"`
	Cron    string          `json:"cron,omitempty"`    // five fields, in place of every
	Zone    string          `json:"zone,omitempty"`    // of cron; empty: UTC
	Misfire string          `json:"misfire,omitempty"` // once (the default), all, none
	Overlap string          `json:"overlap,omitempty"` // in_order, allow, skip or wait; empty: as before, also with a method
	Within  string          `json:"within,omitempty"`  // from each firing to its deadline; 0: none; empty: as before
}

func reminderOf(r *engine.Reminder) Reminder {
	out := Reminder{
		Name: r.Name, Method: r.Method, Next: r.Next(), Last: r.Last,
		Cron: r.Cron, Zone: r.Zone, Misfire: r.Misfire.Name(), Overlap: r.Overlap.Name(), Paused: r.Paused, Edited: r.Edited,
	}
	out.Input, out.InputLarge = view.Show(r.Payload, view.MostShown)
	if r.Within > 0 {
		out.Within = r.Within.String()
	}
	if r.Every > 0 {
		out.Every = r.Every.String()
	}
	return out
}

// reminders serves GET .../reminders.
func (h *Handler) reminders(w http.ResponseWriter, r *http.Request) error {
	rs, err := h.rt.Session().Reminders(r.Context(), actorOf(r))
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	out := make([]Reminder, len(rs))
	for i := range rs {
		out[i] = reminderOf(&rs[i])
	}
	return respond(w, http.StatusOK, Page[Reminder]{Items: out})
}

// namedReminder returns the reminder of the request's path.
func (h *Handler) namedReminder(r *http.Request) (*engine.Reminder, error) {
	return h.rt.Reminder(large.WithReferences(r.Context()), actorOf(r), r.PathValue("name"))
}

// reminder serves GET .../reminders/{name}.
func (h *Handler) reminder(w http.ResponseWriter, r *http.Request) error {
	x, err := h.namedReminder(r)
	if err = cmp.Or(h.settle(w, r), err); err != nil {
		return err
	}
	return respond(w, http.StatusOK, reminderOf(x))
}

// pauseReminder serves POST .../reminders/{name}/pause and unpause.
func (h *Handler) pauseReminder(on bool) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		err := h.rt.Session().Operator().PauseReminder(r.Context(), actorOf(r), r.PathValue("name"), on)
		if err == nil {
			w.WriteHeader(http.StatusNoContent)
		}
		return err
	}
}

// remind serves PUT .../reminders/{name}.
func (h *Handler) remind(w http.ResponseWriter, r *http.Request) error {
	var in SetReminder
	a, err := targetOf(r)
	if err = cmp.Or(body(r, &in), err); err != nil {
		return err
	}
	ctx, release := r.Context(), ""
	switch old, err := h.namedReminder(r); {
	case err == nil:
		in.complete(old)
		in.keepOverlap(old)
		in.Within = cmp.Or(in.Within, reminderOf(old).Within)
		if in.Method == old.Method { // an operator who edits an input starts from the fields of that release
			release = old.Release
		}
		ctx = dispatch.WithLabels(ctx, labelsOfEdit(dispatch.LabelsOf(ctx), old.Labels))
	case !errors.Is(err, engine.ErrNotFound):
		return err
	case in.Method == "":
		return problem(CodeBadRequest, "%s has no reminder %s, and a new one needs a method", a, r.PathValue("name"))
	}
	if _, err := h.methodOf(a.Type, in.Method); err != nil {
		return err
	}
	ch := engine.ReminderChange{Reminder: engine.Reminder{Actor: a, Name: r.PathValue("name"), Method: in.Method, Payload: lifted(r, in.Input), Release: release, Edited: true}}
	if ch.Within, err = duration(cmp.Or(in.Within, "0")); err != nil {
		return problem(CodeBadRequest, "within=%s: use a duration such as 90s or 1h, or 0 for no deadline", in.Within)
	}
	if err := in.setTimes(&ch.Reminder); err != nil {
		return err
	}
	if err := ch.CheckOverlap(); err != nil {
		return problem(CodeBadRequest, "%v", errors.Unwrap(err))
	}
	if err := h.rt.Remind(ctx, ch); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// labelsOfEdit returns the labels of a request that changes a reminder, and those of the reminder that the request does not name.
func labelsOfEdit(given, old engine.Labels) engine.Labels {
	for k, v := range given.All {
		old = old.With(k, v)
	}
	return old
}

// complete fills a body without a method from the reminder that it changes.
func (in *SetReminder) complete(old *engine.Reminder) {
	if in.Method != "" {
		return
	}
	in.Method, in.Misfire = old.Method, cmp.Or(in.Misfire, old.Misfire.Name())
	if in.Input == nil {
		in.Input = old.Payload
	}
	if in.Every+in.Cron+in.Zone+in.Delay+in.At == "" {
		in.At = old.Due.Format(time.RFC3339Nano)
	}
	if in.Every+in.Cron == "" {
		in.Every, in.Cron = reminderOf(old).Every, old.Cron
	}
	if in.Cron != "" {
		in.Zone = cmp.Or(in.Zone, old.Zone)
	}
}

// keepOverlap takes the option from the reminder that a complete body changes, unless the new reminder fires only once.
func (in *SetReminder) keepOverlap(old *engine.Reminder) {
	if in.Every+in.Cron != "" {
		in.Overlap = cmp.Or(in.Overlap, old.Overlap.Name())
	}
}

func (in *SetReminder) setTimes(ch *engine.Reminder) (err error) {
	if ch.Misfire, err = engine.ParseMisfire(in.Misfire); err != nil {
		return problem(CodeBadRequest, "%v", err)
	}
	if ch.Overlap, err = engine.ParseOverlap(in.Overlap); err != nil {
		return problem(CodeBadRequest, "%v", err)
	}
	if in.Every != "" {
		if ch.Every, err = duration(in.Every); err != nil || ch.Every == 0 {
			return problem(CodeBadRequest, "every=%s: use a duration such as 90s or 1h", in.Every)
		}
	}
	if ch.Due, err = due(in.Delay, in.At); err != nil {
		return err
	}
	if in.Cron != "" || in.Zone != "" {
		next, err := cron.Next(in.Cron, in.Zone, time.Now())
		switch {
		case in.Every != "":
			return problem(CodeBadRequest, "give either every or cron, not both")
		case err != nil:
			return problem(CodeBadRequest, "cron=%s: %s", in.Cron, err)
		}
		ch.Cron, ch.Zone, ch.Due = in.Cron, in.Zone, cmp.Or(ch.Due, next)
	}
	if ch.Due.IsZero() {
		ch.Due = time.Now().Add(ch.Every)
	}
	return nil
}

// unremind serves DELETE .../reminders/{name}.
func (h *Handler) unremind(w http.ResponseWriter, r *http.Request) error {
	err := h.rt.Remind(r.Context(), engine.ReminderChange{
		Reminder: engine.Reminder{Actor: actorOf(r), Name: r.PathValue("name")}, Remove: true,
	})
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
