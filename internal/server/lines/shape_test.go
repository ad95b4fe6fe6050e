package lines

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestAskWithAShape(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connect(0, hello)
		w.call("a", "m", "")
		const ask = `{"op":"ask","n":%d,"run":%d,"name":"q","shape":{"properties":{"cents":{"type":%q}}}}` + "\n"
		run := a.gets("run")
		fmt.Fprintf(a, ask, 1, run.Run, "int")
		if m := a.gets("done"); m.Error == nil {
			t.Error("a malformed shape is accepted")
		}
		fmt.Fprintf(a, ask, 2, run.Run, "integer")
		a.gets("done")
		answer := func(text string) error {
			return engine.ReplyByName(w.Context(), w.client.Session().Operator(), engine.Actor{Type: "A", ID: "a"}, "q", []byte(text))
		}
		synctest.Wait()
		if err := answer(`{"cents":12.50}`); !errors.Is(err, engine.ErrBadPayload) || !strings.Contains(err.Error(), "cents: want an integer") {
			t.Error(err)
		}
		if err := answer(`{"cents":1250}`); err != nil {
			t.Error(err)
		}
		a.ends(run)
	})
}
