package engine

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// A run records each change of its labels as a note (NoteRead), whose value is a JSON object. An empty text removes a label.
// These notes are no steps, so a release may add or remove labels under open runs.

// The limits of the labels that a run sets.
const (
	RunLabels     = 32
	RunLabelBytes = 256 // of a key, and of a value
)

var firstLabelNote = Derive("labels")

// LabelNoteID returns the id of a run's n-th change of labels, from 0.
func LabelNoteID(n int) ID { return ID{Hi: firstLabelNote.Hi + uint64(n), Lo: firstLabelNote.Lo} }

// IsLabelNote reports whether a note is a change of labels.
func IsLabelNote(id ID) bool { return id.Lo == firstLabelNote.Lo }

// WithAll is With for each entry of a map, in the order of the keys.
func (l Labels) WithAll(changes map[string]string) Labels {
	for _, key := range slices.Sorted(maps.Keys(changes)) {
		l = l.With(key, changes[key])
	}
	return l
}

// Newest returns the n labels that were set last.
func (l Labels) Newest(n int) Labels {
	members := strings.Split(string(l), ",")
	return Labels(strings.Join(members[max(0, len(members)-n):], ","))
}

// LabelFilter returns Query.Labels for a map. It returns ErrBadPayload for an empty key or value, which would select all runs.
func LabelFilter(wanted map[string]string) (Labels, error) {
	for key, value := range wanted {
		if key == "" || value == "" {
			return "", &Error{Code: ErrBadPayload, Err: fmt.Errorf("the filter for the label %q needs a key and a value, such as customer=ann", key)}
		}
	}
	return Labels("").WithAll(wanted), nil
}

// ParseLabelFilter is LabelFilter for a text such as "customer=ann,plan=pro", in which %2C stands for a comma.
func ParseLabelFilter(text string) (Labels, error) {
	if text == "" {
		return "", nil
	}
	unescape := func(s string) string {
		plain, _ := url.PathUnescape(s) // else the % is meant as it is
		return cmp.Or(plain, s)
	}
	wanted := map[string]string{}
	for label := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(label, "=")
		key = unescape(strings.TrimSpace(key))
		if _, twice := wanted[key]; twice {
			return "", &Error{Code: ErrBadPayload, Err: fmt.Errorf("the filter has the label %q twice, and a run has one value for it", key)}
		}
		wanted[key] = unescape(value)
	}
	return LabelFilter(wanted)
}
