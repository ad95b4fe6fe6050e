package engine

import (
	"hash/fnv"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// labelledID matches the id of a request or a trace behind its label, and ids such as req_XkqPzLmN.
var labelledID = regexp.MustCompile(`(?i)(request|req|trace|correlation)[-_ ]?id\W+\S+|\breq_\S+`)

// CauseOf returns an opaque name for the reason of a failure. Failures of one method have the same cause if their
// texts differ only in the actor's id, in ids of requests, and in words that contain a digit. Words that are
// joined by hyphens count as one, since a part of a UUID may have no digit.
func CauseOf(r *Request, f *Failure) string {
	if f == nil {
		return causeName(r.Actor.Type+"."+r.Method, "", "")
	}
	text := f.Text()
	if f.Code == CodePartlyDone {
		text, _, _ = strings.Cut(text, DetailsOfPartlyDone)
	}
	return causeName(r.Actor.Type+"."+r.Method, text, r.Actor.ID)
}

// causeName returns the digest of a subject, and of the words of an error's text that are no ids.
func causeName(subject, text, actorID string) string {
	b := append(make([]byte, 0, 256), subject...)
	between := func(c rune) bool { return c < '0' || c > '9' && c < 'A' }
	own := strings.FieldsFunc(actorID, between)
	if lower := strings.ToLower(text); strings.Contains(lower, "id") || strings.Contains(lower, "req_") { // the pattern is slow
		text = labelledID.ReplaceAllString(text, "")
	}
	for joined := range strings.FieldsFuncSeq(text, func(c rune) bool { return c != '-' && between(c) }) {
		for word := range strings.FieldsFuncSeq(joined, between) {
			if !strings.ContainsAny(joined, "0123456789") && !slices.Contains(own, word) && !looksRandom(word) {
				b = append(append(b, ' '), word...)
			}
		}
	}
	h := fnv.New64a()
	h.Write(b)
	return strconv.FormatUint(h.Sum64(), 36)
}

// looksRandom reports whether a word is an idempotency key, which may have no digit, or changes from a small letter to a capital more often
// than names in code do.
func looksRandom(word string) bool {
	if _, isKey := parseID(word); isKey {
		return true
	}
	changes := 0
	for i := 1; i < len(word); i++ {
		if 'a' <= word[i-1] && word[i-1] <= 'z' && 'A' <= word[i] && word[i] <= 'Z' {
			changes++
		}
	}
	return changes >= 3 && 5*changes >= len(word)
}
