package gosdk

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestEventOfAnotherTypeDoesNotCompile(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command, whose inputs the cache of test results does not see")
	}
	t.Parallel()
	source, err := os.ReadFile("testdata/mistyped/events.go")
	must(t, err)
	out, _ := exec.CommandContext(t.Context(), "go", "build", "./testdata/mistyped").CombinedOutput()
	for n, line := range strings.Split(string(source), "\n") {
		if strings.HasSuffix(line, "// error") != strings.Contains(string(out), fmt.Sprintf("events.go:%d:", n+1)) {
			t.Fatalf("line %d is %s, but the compiler says:\n%s", n+1, line, out)
		}
	}
	t.Log(string(out))
}

func TestTypedAndPlainNamesMeanOneEvent(t *testing.T) {
	t.Parallel()
	const parcel pawl.Workflow[pawl.None, string] = "parcel"
	const packed pawl.Event[bool] = "packed"
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, parcel, func(ctx context.Context, _ pawl.None) (string, error) {
				first, err := pawl.Receive[bool](ctx, packed)
				if err != nil {
					return "", err
				}
				second, err := pawl.Receive[bool](ctx, "packed/2")
				return fmt.Sprint(first, second), err
			})
		})
		must(t, pawl.Offer(w.Context(), parcel.Ref("1"), "packed", true))
		must(t, pawl.Offer(w.Context(), parcel.Ref("1"), packed.For("2"), true))
		if got, err := parcel.Start(w.Context(), "1", pawl.None{}).Wait(w.Context()); got != "true true" || err != nil {
			t.Errorf("the run gives %q, %v", got, err)
		}
	})
}
