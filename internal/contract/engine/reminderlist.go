package engine

import (
	"slices"
	"strings"
)

// ListedReminder is an item of the report SubjectReminders. It has no payload and no labels, so the size of a page is bounded.
type ListedReminder struct {
	Reminder
	Cursor string // sorts by type, id and name, and needs no escapes in a URL
}

// FirstReminders sorts a list in place, and returns its first reminders, each once.
func FirstReminders(list []ListedReminder, limit int) []ListedReminder {
	slices.SortFunc(list, func(a, b ListedReminder) int { return strings.Compare(a.Cursor, b.Cursor) })
	list = slices.CompactFunc(list, func(a, b ListedReminder) bool { return a.Cursor == b.Cursor })
	return list[:min(len(list), max(1, limit))]
}
