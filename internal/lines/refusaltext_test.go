package lines

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/engine"
)

// An open run of release 0.6 may have passed the text of a refusal to a later step, whose input each replay compares.
func TestWorkflowOfEdition1GetsTheTextThatItMayHaveRecorded(t *testing.T) {
	for edition, hasMethod := range map[int]bool{1: true, 2: false} {
		inWorld(t, func(w *world) {
			a := w.connect(0, fmt.Sprintf(`{"op":"hello","v":1,"can":["workflows"],"types":{"A":{"methods":["@workflow"],"edition":%d}}}`, edition))
			synctest.Wait()
			w.call("a", engine.WorkflowMethod, "")
			fmt.Fprintf(a, `{"op":"call","n":1,"run":%d,"to":["A","b"],"method":"@workflow"}`+"\n", a.gets("run").Run)
			if text := a.gets("done").Error.Message; strings.Contains(text, ".@workflow") != hasMethod {
				t.Errorf("edition %d gets %q", edition, text)
			}
		})
	}
}
