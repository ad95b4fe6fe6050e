package gosdk

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type versioned struct{ version int }

func (v *versioned) Run(context.Context, pawl.None) (int, error)  { return v.version, nil }
func (v *versioned) Read(context.Context, pawl.None) (int, error) { return v.version, nil }

func TestOldCodeDoesNotMeetNewState(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		start := func(name string, version int) *pawltest.Component {
			return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
				app, err := pawl.Open(ctx, engine, pawl.Config{App: "test", Version: name})
				if err != nil {
					return nil, err
				}
				pawl.RegisterFunc(app, func(string) *versioned { return &versioned{version} }, pawl.ReadOnly((*versioned).Read))
				return app, app.Start(ctx)
			})
		}
		var ran [12]int
		callAll := func(m func(*versioned, context.Context, pawl.None) (int, error)) (on [3]int) {
			for i, before := range ran {
				now, err := pawl.Call(w.Context(), pawl.Actor[*versioned](strconv.Itoa(i)), m, pawl.None{})
				if err != nil || now < before {
					w.Fatalf("actor %d runs on version %d after %d: %v", i, now, before, err)
				}
				ran[i] = now
				on[now]++
			}
			return on
		}
		start("f00", 1)
		first, second := start("ba2", 2), start("ba2", 2)
		if on := callAll((*versioned).Run); on[1] == 0 || on[2] == 0 {
			w.Errorf("new actors are not spread over both versions: %v", on[1:])
		}
		start("f00", 1) // it has the fewest actors, and is still the older version
		first.Drain()
		callAll((*versioned).Run)
		w.Advance(time.Hour) // all leave memory
		callAll((*versioned).Read)
		second.Drain()
		clear(ran[:])
		callAll((*versioned).Run)
	})
}
