package transaction

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

func TestTransaction(t *testing.T) {
	states, err := model.Explore(State{}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for m, want := range map[model.Mutant]string{
		KeyIsOnlyRead: "twice", KeyCommitsLate: "twice", UndoIsBlind: "more than has happened", UndoLeavesOpen: "stands after its undo",
		UndoKeepsValue: "more than has happened", PruneByAge: "twice", PruneOwnOnly: "stands after its undo",
		PruneNoUndo: "stands after its undo", PruneAtOnce: "stands after its refusal", OpenIsClosed: "stands after its",
		RefusalLeavesOpen: "stands after its refusal",
	} {
		if _, err := model.Explore(State{}, m); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", m, err, want)
		}
	}
}
