package repairs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// phrasing has the messages of the application.
type phrasing struct {
	word                                    string // replaces each message, unless it is empty
	unavailable, declined, rejected, vetoed error
}

var ownWords, oneWord = newPhrasing(""), newPhrasing("declined")

func newPhrasing(word string) *phrasing {
	w := &phrasing{word: word}
	declare := func(code string) error {
		err := errors.New(w.say(code))
		pawl.RegisterError(code+word, err)
		return err
	}
	w.unavailable, w.declined, w.rejected, w.vetoed = errors.New(w.say("status 503")), declare("declined"), declare("rejected"), declare("vetoed")
	return w
}

func (w *phrasing) say(message string) string { return cmp.Or(w.word, message) }

// wrap returns an error with some causes, or nil if there are none.
func (w *phrasing) wrap(place string, causes ...error) error {
	if causes == nil {
		return nil
	}
	return &wrapped{w.say(fmt.Sprintf("%s: %v", place, errors.Join(causes...))), causes}
}

type wrapped struct {
	message string
	causes  []error
}

func (e *wrapped) Error() string   { return e.message }
func (e *wrapped) Unwrap() []error { return e.causes }

// TestOneWord checks that no advice and no plan depends on a message of the application.
func TestOneWord(t *testing.T) {
	t.Parallel()
	t.Run("a veto after a fall-back", func(t *testing.T) {
		compareWordings(t, setting{seed: 1, program: block{{ID: 1, Verb: fallBack, Declares: 1}, {ID: 2, Verb: veto}}})
	})
	forSeeds(t, compareWordings)
}

// compareWordings lives again after a difference, since the seed does not decide each race between branches.
func compareWordings(t *testing.T, s setting) {
	decisionsIn := func(words *phrasing) string {
		s.words = words
		return strings.Join(s.live(t, (*life).repairAll).decisions, "\n")
	}
	var own, terse []string
	for i := 0; i < 10 && !t.Failed(); i++ {
		own, terse = append(own, decisionsIn(ownWords)), append(terse, decisionsIn(oneWord))
		if slices.Contains(own, terse[i]) || slices.Contains(terse, own[i]) {
			return
		}
	}
	t.Errorf("%v\nwith its own messages:\n%s\nwith one word:\n%s", s, own[0], terse[0])
}
