package httpapi_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

type Invoice struct {
	ref    pawl.Value[string] `pawl:",index"`
	digits pawl.Value[int]    `pawl:",index"`
}

func (i *Invoice) Set(ctx context.Context, ref string) (pawl.None, error) {
	i.ref.Set(ctx, ref)
	i.digits.Set(ctx, len(ref))
	return pawl.None{}, nil
}

func TestDigitsFindAString(t *testing.T) {
	dir := shortDir(t)
	app, err := pawl.Open(t.Context(), "local:"+dir+"?durability=process", pawl.Config{App: "invoices", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[Invoice](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, ref := range []string{"10042", "true"} {
		if _, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Invoice](ref), (*Invoice).Set, ref); err != nil {
			t.Fatal(err)
		}
	}
	c, _ := client.Open(dir)
	defer c.Close()
	for where, want := range map[string]string{"ref=10042": "10042", `ref="10042"`: "10042", "ref=10000..20000": "10042", "ref=true": "true", "ref=7": ""} {
		got := ""
		for a, err := range c.FindActors(t.Context(), map[string]string{"type": "Invoice", "where": where}, 0) {
			if got += a.ID; err != nil {
				t.Fatal(err)
			}
		}
		if got != want {
			t.Errorf("%s finds %q", where, got)
		}
	}

	var overHTTP, inGo error
	for _, overHTTP = range c.FindActors(t.Context(), map[string]string{"type": "Invoice", "where": `digits="4"..`}, 0) {
		break
	}
	for _, inGo = range pawl.Find[*Invoice](app.Context(t.Context()), "digits", pawl.Range{From: "4"}) {
		break
	}
	for _, err := range []error{overHTTP, inGo} {
		if err == nil || !strings.Contains(err.Error(), `Invoice.digits has numbers`) {
			t.Errorf("a string as the bound of a number gives %v", err)
		}
	}
}
