package gosdk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

//nolint:unused // read by reflection
type badIndexes struct {
	list    pawl.Value[[]int]     `pawl:",index"`
	entries pawl.Map[string, int] `pawl:",index"`
	plain   int                   `pawl:",index"`
}

func TestIndexNeedsAScalarValue(t *testing.T) {
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir(), pawl.Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[badIndexes](app)
	got := fmt.Sprint(app.Start(t.Context()))
	for _, want := range []string{"list: an index needs", "entries: an index needs", "plain: only a pawl.Value"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in: %s", want, got)
		}
	}
}
