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

// wording has the messages of the application.
type wording struct {
	word                                    string // replaces each message, unless it is empty
	unavailable, declined, rejected, vetoed error
}

var ownWords, oneWord = newWording(""), newWording("declined")

func newWording(word string) *wording {
	w := &wording{word: word}
	declare := func(code string) error {
		err := errors.New(w.say(code))
		pawl.RegisterError(code+word, err)
		return err
	}
	w.unavailable, w.declined, w.rejected, w.vetoed = errors.New(w.say("status 503")), declare("declined"), declare("rejected"), declare("vetoed")
	return w
}

func (w *wording) say(message string) string { return cmp.Or(w.word, message) }

// wrap returns an error with some causes, or nil if there are none.
func (w *wording) wrap(place string, causes ...error) error {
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
	for edition := 2; edition <= 3; edition++ {
		t.Run(fmt.Sprint("a veto after a fall-back in edition ", edition), func(t *testing.T) {
			compareWordings(t, setting{edition: edition, seed: 1, program: block{{ID: 1, Verb: fallBack, Declares: 1}, {ID: 2, Verb: veto}}})
		})
	}
	forSeeds(t, compareWordings)
}

func compareWordings(t *testing.T, s setting) {
	s.words = ownWords
	own := s.live(t, (*life).repairAll)
	s.words = oneWord
	if terse := s.live(t, (*life).repairAll); !slices.Equal(own.decisions, terse.decisions) {
		t.Errorf("%v\nwith its own messages:\n%s\nwith one word:\n%s", s, strings.Join(own.decisions, "\n"), strings.Join(terse.decisions, "\n"))
	}
}
