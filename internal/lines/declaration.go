package lines

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// abilityDeclare is the member declared of an act, a call, a tell, an offer or a delegate.
const abilityDeclare = "declare"

// declaration is a dispatch.Declaration as a word.
type declaration dispatch.Declaration

var declarationWords = []string{dispatch.ReadStep: "read", dispatch.RepeatStep: "repeat", dispatch.KeepStep: "keep", dispatch.CallbackStep: "callback"}

func (d declaration) MarshalText() ([]byte, error) { return []byte(declarationWords[d]), nil }

func (d *declaration) UnmarshalText(word []byte) error {
	i := slices.Index(declarationWords, string(word))
	if i < 0 {
		return fmt.Errorf("a step is declared as %q: use one of %q", word, declarationWords[1:])
	}
	*d = declaration(i)
	return nil
}
