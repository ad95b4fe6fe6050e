package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Pawl cannot tell whether code that lacks a stored field has edited or replaced its value, or whether a release has renamed the field. So
// operators get a report. Its id is derived from the type and the durable field, so the engine keeps one for all actors and processes.
// It is the tell of a client, since a read-only method records nothing, and since the report must also stay if the method fails.

// UnknownField is a JSON field in a stored value of a durable field that the code lacks.
type UnknownField struct {
	Actor  engine.Actor
	Field  string `json:"Cell"`
	Stored string // the name of the field
	// Own is a field of the code to which the stored one may belong. It is "" if a write has kept the stored field.
	Own string
	// Both is true if the code declares Own and Stored as two names of one field, and the value has both. Otherwise it has nothing under Own.
	Both bool
	// Path leads from the value to the object with the field, as in ".prices.*". Only languages that declare former names by paths have it.
	Path     string
	Language fate.Language
}

// FieldReports sends the reports of one type's unknown fields, once for each durable field. The zero value is ready, and safe for concurrent use.
type FieldReports struct {
	retryAt sync.Map // by durable field; the zero time while the report is on its way, and after it
}

// A method waits for at most fieldReportWait. After a failure the next finding tries again, but not within fieldReportPause.
const fieldReportWait, fieldReportPause = 5 * time.Second, time.Minute

// IsDue reports whether Send would send a report of a durable field.
func (r *FieldReports) IsDue(field string) bool {
	v, tried := r.retryAt.Load(field)
	at, _ := v.(time.Time)
	return !tried || !at.IsZero() && time.Now().After(at)
}

// Send records the report of a finding, if one is due for its durable field. It logs an error, which must not fail the method.
func (r *FieldReports) Send(c *Worker, u UnknownField) {
	r.send(c, finding{engine.CodeUnknownField, u.Actor, u.Field, u.message()}, "cannot report a stored field that the code lacks")
}

// finding is the report of a fault in the code of a type. The engine keeps one for each code, type and subject.
type finding struct {
	code    string
	actor   engine.Actor
	subject string
	message string
}

func (r *FieldReports) send(c *Worker, f finding, failure string) {
	if c.rehearsal != nil || !r.IsDue(f.subject) {
		return
	}
	r.retryAt.Store(f.subject, time.Time{})
	ctx, cancel := context.WithTimeout(context.Background(), fieldReportWait)
	defer cancel()
	if err := c.newest.Load().reportFinding(ctx, f); err != nil {
		r.retryAt.Store(f.subject, time.Now().Add(fieldReportPause))
		c.log.Warn(failure, "report", f.message, "error", err)
	}
}

func (c *Worker) reportFinding(ctx context.Context, u finding) error {
	shards := max(1, len(c.shards)) // an id must not be in two shards, also after a restore has divided them and moved the open report
	id := engine.Derive(u.code, u.actor.Type, u.subject, strconv.Itoa(u.actor.Shard(shards)), strconv.Itoa(shards))
	// The engine drops a second report only while it has the first one in memory.
	if in, err := c.sessionOf(u.actor).Operator().Invocation(ctx, id); err == nil && !in.Status.Over() {
		return nil
	} else if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	subject := strings.ToValidUTF8(u.subject[:min(len(u.subject), engine.NameLimit)], "") // in the place of the method, so that lists name the durable field
	f := &engine.Failure{Code: u.code, Message: u.message, Actor: u.actor.String(), Method: subject}
	_, err := c.sendOutside(ctx, &engine.Effects{Requests: []*engine.Request{{
		Frame: engine.Frame{ID: id, Actor: u.actor}, Kind: engine.KindTell, Step: 1, Method: subject, Created: time.Now(),
		Undo: &engine.Undo{Of: id, When: engine.UndoNone}, After: &engine.After{Failure: f},
	}}})
	return err
}

// message has no value, and nothing that differs between actors but the actor, since equal messages share a line of pawl problems.
func (u UnknownField) message() string {
	field, stored, own := u.Actor.Type+"."+u.Field, wording.Field(u.Stored), wording.Field(u.Own)
	if u.Both {
		return fmt.Sprintf("a value of %s has both %q and %q, which are two names of one field, for example in %v. The code reads only %[2]q. "+
			"Set the right value, and remove %[3]q, with pawl state. Then dismiss this entry with `pawl invocations skip ID`", field, own, stored, u.Actor)
	}
	finding := fmt.Sprintf("a stored value of %s has the field %q, which the code lacks, for example in %v. ", field, stored, u.Actor)
	if u.Own != "" {
		finding += fmt.Sprintf("It has nothing under %q. If you renamed the field, the code misses the stored value: declare %s, "+
			"and fix the values that were written since. ", own, u.declaration(stored, own))
	} else {
		finding += "The code wrote that value. "
	}
	if u.Language == fate.TypeScript { // it has no types that could drop a field
		return finding + fmt.Sprintf("If the value is meant to have several forms, set PAWL_CHECK_IGNORE=%s. Then dismiss this entry with `pawl invocations skip ID`", field)
	}
	return finding + fmt.Sprintf("A write keeps such a field, even if it resets the value or replaces an element of a list. So after a rollback, "+
		"check the written values with pawl state before the newer release reads them. Only if no release needs the field again, "+
		"set PAWL_CHECK_IGNORE=%s, so that writes delete it. Then dismiss this entry with `pawl invocations skip ID`", field)
}

// declaration returns the code that declares a former name.
func (u UnknownField) declaration(former, present string) string {
	switch u.Language {
	case fate.Go:
		return fmt.Sprintf("the tag `pawl:\",was=%s\"` on %s", former, present)
	case fate.Java:
		return fmt.Sprintf("@Was(%q) on %s", former, present)
	}
	return fmt.Sprintf("was = {%q: %q} in the class", u.Field+u.Path+"."+present, former)
}
