package v1

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestPlansWithIDsAreGrouped(t *testing.T) {
	action := func(name string, fate engine.RedoFate) engine.RedoStep {
		return engine.RedoStep{Name: name, Kind: "action", Fate: fate}
	}
	var plans []engine.RedoPlan
	for n := range 30 {
		plan := engine.RedoPlan{ID: fmt.Sprint(n), Run: fmt.Sprint("order/", n), From: fmt.Sprint("charge/", n)}
		plan.Steps = append(plan.Steps, action(plan.From, engine.RedoUndo))
		for item := range 1 + n%3 {
			plan.Steps = append(plan.Steps, action(fmt.Sprintf("ship/sku%d", 3*n+item), engine.RedoAgain))
		}
		plans = append(plans, plan)
	}
	plans[9].Steps[1].Fate = engine.RedoSameKey
	common := engine.RedoPlan{ID: "0", Run: "order/0", From: "charge/*", Steps: []engine.RedoStep{action("charge/*", engine.RedoUndo), action("ship/*", engine.RedoAgain)}}
	if got, want := GroupPlans(plans), []RedoGroup{{common, 29}, {plans[9], 1}}; !reflect.DeepEqual(got, want) {
		t.Errorf("the groups are\n%+v, want\n%+v", got, want)
	}
}
