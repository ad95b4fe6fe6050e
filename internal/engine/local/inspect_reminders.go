package local

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// reminderPage collects the first reminders of a type behind a key.
type reminderPage struct {
	typ    string // empty for all types
	behind ledger.ReminderKey
	limit  int
	last   string // the cursor of the last item, once the page has been full
	items  []engine.ListedReminder
}

func (p *reminderPage) add(r *flow.Reminder) {
	if p.typ != "" && r.Actor.Type != p.typ {
		return
	}
	key := ledger.KeyOfReminder(r.Actor, r.Name)
	if key <= p.behind {
		return
	}
	if cursor := hex.EncodeToString([]byte(key)); p.last == "" || cursor < p.last {
		item := engine.ListedReminder{Reminder: r.Reminder, Cursor: cursor}
		item.Payload, item.Labels, item.Replaced, item.Due, item.Last = nil, "", nil, r.Due.UTC(), r.Last.UTC()
		p.items = append(p.items, item)
	}
}

func (p *reminderPage) trim() {
	if p.items = engine.FirstReminders(p.items, p.limit); len(p.items) == p.limit {
		p.last = p.items[p.limit-1].Cursor
	}
}

// pageOfReminders answers engine.SubjectReminders. It misses no reminder that moves meanwhile: the backlog is read after the memory,
// and a watcher sees the reminders that come back.
func (e *Engine) pageOfReminders(ctx context.Context, typ, cursor string, limit int) ([]engine.ListedReminder, error) {
	behind, err := hex.DecodeString(cursor)
	if err != nil {
		return nil, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the cursor %.64q is not from a list of reminders", cursor)}
	}
	empty := reminderPage{typ: typ, behind: ledger.ReminderKey(behind), limit: limit}
	inMemory, stored, arrived := empty, empty, empty
	e.mu.read(func() {
		defer e.mu.flow.Reminders.Watch(arrived.add)()
		for _, ofActor := range e.mu.flow.Reminders.ByActor {
			for _, r := range ofActor {
				if inMemory.add(r); len(inMemory.items) == 2*limit {
					e.mu.without(inMemory.trim)
				}
				e.shareMutex()
			}
		}
		e.mu.without(func() { err = e.addStoredReminders(ctx, &stored) })
	})
	return engine.FirstReminders(slices.Concat(inMemory.items, stored.items, arrived.items), limit), err
}

func (e *Engine) addStoredReminders(ctx context.Context, page *reminderPage) error {
	for row, err := range e.ledger.RemindersFrom(ctx, engine.Actor{Type: page.typ}, page.behind) {
		if err != nil || len(page.items) == page.limit {
			return err
		}
		it, err := flow.DecodeTimer(row.Row)
		if err != nil {
			return err
		}
		page.add(it.Reminder)
	}
	return nil
}
