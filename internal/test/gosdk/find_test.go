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
	size    pawl.Value[int]
	owner   pawl.Value[string]
}

func TestIndexNeedsAScalarValue(t *testing.T) {
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir(), pawl.Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[badIndexes](app, pawl.Index(), pawl.Index("size", "colour"), pawl.Index("size").Where("size", 1),
		pawl.Index("owner").Where("size", "big"), pawl.Index("size").Where("owner", nil))
	got := fmt.Sprint(app.Start(t.Context()))
	for _, want := range []string{
		"list: an index needs", "entries: an index needs", "plain: only a pawl.Value", "no field to sort by", `no durable field "colour"`,
		"the field size twice", `size never has the value "big"`, "owner never has the value <nil>",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in: %s", want, got)
		}
	}
}
