package sidecar_test

import (
	"context"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/sidecar"
)

// Order is an actor in Go that KAR's clients call.
type Order struct{ items pawl.Value[[]string] }

type item struct {
	Name string `json:"name"`
}

func (o *Order) Add(ctx context.Context, i item) (int, error) {
	return len(o.items.Update(ctx, func(all []string) []string { return append(all, i.Name) })), nil
}

func (o *Order) Both(_ context.Context, numbers []int) (int, error) { return len(numbers), nil }

func (o *Order) Items(ctx context.Context, _ pawl.None) ([]string, error) {
	return o.items.Get(ctx), nil
}

// TestArgumentsBetweenLanguages: a tell sent while nobody hosted the type reaches its
// method, in Go or in another language, as that takes it.
func TestArgumentsBetweenLanguages(t *testing.T) {
	url := "local:" + t.TempDir()
	client := start(t, func(c *sidecar.Config) { c.Engine, c.Actors, c.Service = url, nil, "" })
	for _, body := range []string{`[{"name":"a"}]`, `{"args":[],"kwargs":{"name":"b"}}`} {
		client.want("POST", "/kar/v1/actor/Order/o/call/Add", body, 202, `OK`, "Pragma", "async")
	}
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := app.Close(); err != nil {
			t.Error(err)
		}
	})
	pawl.Register[Order](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	client.want("POST", "/kar/v1/actor/Order/o/call/Items", ``, 200, `{"value":["a","b"]}`)
	client.want("POST", "/kar/v1/actor/Order/o/call/Both", `[[1,2]]`, 200, `{"value":2}`)
	client.want("POST", "/kar/v1/actor/Order/o/call/Both", `[1,2,3]`, 200, `{"value":3}`)

	// A value, as Go sends it and /v1 does, is the only argument.
	if s, b := client.do("POST", "/v1/actors/Thing/t/tell/keep", `"told"`, "Content-Type", "application/json"); s != 202 {
		t.Fatalf("%d %s", s, b)
	}
	host := start(t, func(c *sidecar.Config) { c.Engine = url })
	host.want("POST", thing+"t/call/self", ``, 200, `{"value":"t"}`) // behind it
	host.want("GET", thing+"t/state/kept", ``, 200, `"told"`)
}
