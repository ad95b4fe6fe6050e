package lines

import (
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/contract/overlay"
)

// logHead holds the bounds of a log. The application never has them.
type logHead struct {
	present, recorded loghead.Head
	taken             loghead.Head // Writes has returned it
}

// isLog reports whether a durable field is that of a log.
func (t *Type) isLog(durableField string) bool {
	return slices.ContainsFunc(t.Logs, func(field string) bool { return t.Field(field) == durableField })
}

// loadLogs takes the durable fields of logs, and returns the others.
func (i *instance) loadLogs(fields []engine.Field) ([]engine.Field, error) {
	if len(i.typ.Logs) == 0 {
		return fields, nil
	}
	logs, others := map[string]*logHead{}, []engine.Field{}
	for _, field := range i.typ.Logs {
		logs[i.typ.Field(field)] = &logHead{}
	}
	for _, c := range fields {
		if logs[c.Field] == nil {
			others = append(others, c)
			continue
		}
		h, err := loghead.Parse(c.Value)
		if err != nil {
			return nil, errorf(engine.ErrBadState, "the field %s: %w", c.Field, err)
		}
		logs[c.Field] = &logHead{h, h, h}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.mu.logs = logs
	return others, nil
}

// log returns the bounds of the log that a message names. mu is held.
func (i *instance) log(m *Message) (*logHead, error) {
	if h := i.mu.logs[i.typ.Field(m.Map)]; h != nil {
		return h, nil
	}
	return nil, errorf(engine.ErrBadMethod, "the type %s has no log %q", i.actor.Type, m.Map)
}

// writeLog takes an append or a trim.
func (i *instance) writeLog(m *Message) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	h, err := i.log(m)
	if err != nil {
		return err
	}
	var writes overlay.Map
	switch {
	case m.Op == "trim":
		h.present.Trim(&writes, m.Limit)
	case len(m.Value) == 0:
		return errorf(engine.ErrBadPayload, "an entry of the log %s has no value", m.Map)
	default:
		h.present.Append(&writes, m.Value)
	}
	for _, w := range writes.AppendWrites(nil, engine.Key{Field: i.typ.Field(m.Map), InMap: true}) {
		i.mu.entries = append(i.mu.entries, w)
		i.overlay(w)
	}
	return nil
}

// clearState takes the removal of the fields in m.Unset, and removes all logs. The object has its first values already. If the
// removal is discarded, the object is therefore stale, and gets the recorded state again.
func (i *instance) clearState(m *Message) {
	i.change(m)
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, field := range slices.Sorted(maps.Keys(i.mu.logs)) {
		i.mu.logs[field].present = loghead.Head{}
		w := engine.Write{Op: engine.Clear, Key: engine.Key{Field: field, InMap: true}}
		i.mu.entries = append(i.mu.entries, w)
		i.overlay(w)
	}
}

// logWrites appends the writes of the changed bounds. mu is held.
func (i *instance) logWrites(dst []engine.Write) []engine.Write {
	if len(i.mu.logs) == 0 {
		return dst
	}
	for _, field := range slices.Sorted(maps.Keys(i.mu.logs)) {
		if h := i.mu.logs[field]; h.present != h.recorded {
			dst = append(dst, h.present.Write(field))
		}
	}
	return dst
}

// logPage is the answer to entries.
type logPage struct {
	First   int64   `json:"first"`
	Next    int64   `json:"next"`
	Entries [][]any `json:"entries"`
}

// readLog returns the waiter for entries: up to limit from a position on, or from the last so many if it is
// negative. It sees the writes that came before it.
func (r *run) readLog(m *Message) waiter {
	field := r.inst.typ.Field(m.Map)
	var over overlay.Map
	var h loghead.Head
	r.inst.mu.Lock()
	log, err := r.inst.log(m)
	if own := r.inst.mu.maps[field]; own != nil {
		over = own.Snapshot()
	}
	if err == nil {
		h = log.present
	}
	r.inst.mu.Unlock()
	return func(ctx context.Context) (*engine.Outcome, error) {
		from := max(m.Position, h.First)
		if m.Position < 0 {
			from = h.Last(int(-m.Position))
		}
		var found []engine.Field
		if limit := min(int64(m.Limit), int64(h.Page(from)), h.Next-from); err == nil && limit > 0 {
			found, err = r.scan(ctx, &over, field, loghead.Key(from), int(limit))
		}
		if err != nil {
			return nil, err
		}
		found = slices.DeleteFunc(found, func(c engine.Field) bool { p := loghead.Position(c.Entry); return p == 0 || p >= h.Next })
		page := logPage{First: max(h.First, 1), Next: max(h.Next, 1)}
		page.Entries, err = r.entryList(found)
		for n, entry := range page.Entries {
			entry[0] = loghead.Position(found[n].Entry)
		}
		return &engine.Outcome{Value: encodeUnescaped(page)}, err
	}
}

// preview takes text of an action whose code runs. Its turn tells it from an earlier attempt.
func (r *run) preview(m *Message) error {
	if !slices.Contains(r.inst.typ.Logs, m.Map) {
		return errorf(engine.ErrBadMethod, "the type %s has no log %q", r.inst.actor.Type, m.Map)
	}
	r.mu.Lock()
	a := r.mu.actions[m.Name]
	r.mu.Unlock()
	if a != nil {
		a.Preview(m.Turn, r.inst.typ.Field(m.Map), m.Text)
	}
	return nil
}

// writeLogInAction takes an entry or a text of an action of a run. Nothing counts of an action attempt that is over, and an entry
// that cannot be recorded stops the action at its end.
func (w *workflowRun) writeLogInAction(m *Message) {
	w.mu.Lock()
	a := w.mu.actions[m.Key]
	w.mu.Unlock()
	switch {
	case a == nil:
	case m.Op == "preview":
		_ = a.PreviewInRun(m.Turn, m.Text)
	default:
		_ = a.AppendToLog(m.Turn, m.Value)
	}
}
