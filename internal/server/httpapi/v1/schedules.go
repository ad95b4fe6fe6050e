package v1

import (
	"cmp"
	"net/http"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// ListedReminder is an item of GET /v1/reminders. It has no input.
type ListedReminder struct {
	Type string `json:"type"`
	ID   string `json:"id"`
	Reminder
}

// Backfill is the body of POST .../reminders/{name}/backfill. Each end of the range is a time, or an age such as 7d.
type Backfill struct {
	From  string `json:"from"`
	Until string `json:"until,omitempty"` // is not part of the range; empty: now
	// Repeat also starts the firings that may have run before. Without it, such a firing makes the request fail.
	Repeat bool `json:"repeat,omitempty"`
	// DryRun starts nothing. The answer then lists the firings that would start.
	DryRun bool `json:"dry_run,omitempty"`
}

// Backfilled is the answer to a Backfill.
type Backfilled = dispatch.Backfilled

// allReminders serves GET /v1/reminders.
func (h *Handler) allReminders(w http.ResponseWriter, r *http.Request) error {
	most, err := limitUpTo(r, dispatch.RemindersPerPage)
	if err != nil {
		return err
	}
	list, next, err := h.rt.PageOfReminders(r.Context(), r.URL.Query().Get("type"), r.URL.Query().Get("cursor"), most)
	if err != nil {
		return err
	}
	page := Page[ListedReminder]{Items: make([]ListedReminder, len(list)), Next: next}
	for i, x := range list {
		page.Items[i] = ListedReminder{x.Actor.Type, x.Actor.ID, reminderOf(&x)}
	}
	return respond(w, http.StatusOK, page)
}

// runReminder serves POST .../reminders/{name}/run.
func (h *Handler) runReminder(w http.ResponseWriter, r *http.Request) error {
	key, err := keyOf(r)
	if err != nil {
		return err
	}
	fired, err := h.rt.Trigger(r.Context(), actorOf(r), r.PathValue("name"), key)
	if err != nil {
		return err
	}
	return respond(w, http.StatusAccepted, Accepted{ID: fired.ID.String()})
}

// backfill serves POST .../reminders/{name}/backfill.
func (h *Handler) backfill(w http.ResponseWriter, r *http.Request) error {
	var in Backfill
	badBody := body(r, &in)
	from, badFrom := moment("from", in.From)
	until, badUntil := moment("until", cmp.Or(in.Until, "0"))
	if err := cmp.Or(badBody, badFrom, badUntil); err != nil {
		return err
	}
	done, err := h.rt.Backfill(r.Context(), dispatch.Backfill{Actor: actorOf(r), Name: r.PathValue("name"), From: from, Until: until, Repeat: in.Repeat, DryRun: in.DryRun})
	if err != nil {
		return err
	}
	return respond(w, http.StatusOK, done)
}
