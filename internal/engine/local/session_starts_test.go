package local

import (
	"testing"
	"testing/synctest"
)

func TestEachWorkflowHasItsOwnTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var turns startTurns
		endFirst, ended := turns.await("import"), make(chan string, 2)
		for _, workflow := range []string{"import", "refund"} {
			go func() {
				turns.await(workflow)()
				ended <- workflow
			}()
		}
		if synctest.Wait(); len(ended) != 1 || <-ended != "refund" {
			t.Error("only the refund has a turn beside the first import")
		}
		endFirst()
		if synctest.Wait(); len(ended) != 1 || len(turns.byWorkflow) != 0 {
			t.Errorf("%d further starts have had a turn, and %d workflows are kept", len(ended), len(turns.byWorkflow))
		}
	})
}
