package rewind

import (
	"strings"
	"testing"
)

// entriesOf reads words whose letters are: s stands, d is in doubt, u is undone, a is answered, f has failed, w has waited, b has an
// effect below it; R, P and K are declared to read, repeat and keep; p and k are chosen; + has an undo, c cleans up, ! is unwound.
func entriesOf(text string) (entries []Entry) {
	for i, word := range strings.Fields(text) {
		e := Entry{Order: i}
		has := func(letter rune) bool { return strings.ContainsRune(word, letter) }
		for letter, state := range map[rune]State{'s': Stands, 'd': InDoubt, 'u': Undone, 'a': Answered} {
			if has(letter) {
				e.State = state
			}
		}
		for letter, choice := range map[rune]Choice{'R': Read, 'P': Repeat, 'K': Keep} {
			if has(letter) {
				e.Declared = choice
			} else if has(letter-'A'+'a') && letter != 'R' {
				e.Chosen = choice
			}
		}
		if e.Failed, e.Waited, e.HasUndo, e.CleanUp, e.Unwound = has('f'), has('w'), has('+'), has('c'), has('!'); has('b') {
			e.Below = []Entry{{Below: []Entry{{State: Stands}}}}
		}
		entries = append(entries, e)
	}
	return entries
}

func TestRewind(t *testing.T) {
	for _, c := range []struct {
		why           Cause
		entries, want string // - stays, N has a new key, S the same key, U is undone; ? is unknown
	}{
		{Cause{Reason: Retry}, "f s f f", "- - N N"},
		{Cause{Reason: Retry}, "f w fd", "- - S"},
		{Cause{Reason: Retry}, "f fb", "- S"},
		{Cause{Reason: Retry}, "f fc! sc!", "N - -"},
		{Cause{Reason: Retry}, "f s", "- -"},
		{Cause{Reason: RetryOfBatch}, "f s", "N -"},
		{Cause{Reason: RetryOfBatch}, "f s f", "- - N"},
		{Cause{CleanedUp, 5}, "sc sP s sc sK sc", "- N - N - N"},
		{Cause{CleanedUp, 2}, "s s+ sc", "-? - N?"},
		{Cause{Reason: Renewal}, "sP s u sP sK sR s a f", "- - N N - - -? -? -"},
		{Cause{Reason: Renewal}, "sP u sc f", "N N N -"},
		{Cause{Reason: Repetition}, "s sP f", "- - -"},
		{Cause{Reason: Repetition}, "s u s sK f", "- N N? - -"},
		{Cause{Reason: Repetition}, "s sR sK", "N? N -"},
		{Cause{Redo, 1}, "s s+ sP sR sK s d f fb a", "- U N N - N? S N S -?"},
		{Cause{Redo, 0}, "s+k sKp sk ap ak", "- N - N -"},
		{Cause{Redo, 0}, "sP dc+ dc", "N U N"},
		{Cause{Redo, 2}, "s u f", "- N N"},
		{Cause{Redo, 0}, "f a", "N -"},
	} {
		var got []string
		for _, s := range Rewind(entriesOf(c.entries), c.why).Steps {
			got = append(got, "-NSU"[s.Fate:s.Fate+1]+map[bool]string{true: "?"}[s.Unknown])
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v of %q gives %q, want %q", c.why, c.entries, got, c.want)
		}
	}
}

func TestRefusalOfAnAddedStepIsNotFinal(t *testing.T) {
	entries := []Entry{{Failed: true, Order: 2}, {State: Stands, Order: 1}}
	if got := Rewind(entries, Cause{Reason: Retry}).Steps[0].Fate; got != NewKey {
		t.Errorf("the refusal has the fate %d, although the effect behind it is older", got)
	}
}
