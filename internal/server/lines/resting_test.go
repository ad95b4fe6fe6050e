package lines

import (
	"io"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestRunGoesToDiskWithoutAnErrorOfItsWait(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connect(0, `{"op":"hello","v":2,"types":{"A":{"methods":["@workflow"]}}}`)
		synctest.Wait()
		w.call("a", engine.WorkflowMethod, "")
		run := a.gets("run")
		of := `"run":` + strconv.FormatInt(run.Run, 10)
		io.WriteString(a, `{"op":"sleep","n":1,"name":"nap","after":3600,`+of+"}\n")
		io.WriteString(a, `{"op":"wait","n":2,"all":[`+string(a.getsTurn().Value)+`],`+of+"}\n")
		a.gets("idle")
		io.WriteString(a, `{"op":"idle",`+of+"}\n")
		if !a.gets("cancel").Suspended {
			w.Error("the cancel lacks rests")
		}
		synctest.Wait()
		io.WriteString(a, `{"op":"find","n":3,"to":["A","a"],"method":"@workflow"}`+"\n")
		if found := a.gets("done"); found.N != 3 || string(found.Value) != strconv.Quote(run.Inv) {
			w.Errorf("the next answer is %s; want the id %s for request 3", found.Append(nil), run.Inv)
		}
	})
}
