package httpapi_test

import (
	"context"
	"log/slog"
	"maps"
	"strconv"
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

type Lot struct {
	seller pawl.Value[string]
	ends   pawl.Value[int]
	open   pawl.Value[bool]
	title  pawl.Value[string]
}

type Offering struct {
	Seller, Title string
	Ends          int
}

func (l *Lot) Offer(ctx context.Context, o Offering) (pawl.None, error) {
	l.seller.Set(ctx, o.Seller)
	l.ends.Set(ctx, o.Ends)
	l.open.Set(ctx, o.Ends > 0)
	if o.Title != "" {
		l.title.Set(ctx, o.Title)
	}
	return pawl.None{}, nil
}

func TestSearchWithSeveralFields(t *testing.T) {
	dir := shortDir(t)
	app, err := pawl.Open(t.Context(), "local:"+dir+"?durability=process", pawl.Config{App: "lots", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[Lot](app, pawl.Index("seller", "ends").Where("open", true))
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	for id, o := range map[string]Offering{"a": {"17", "vase", 3}, "b": {"17", strings.Repeat("x", 70_000), 1}, "c": {"17", "", 2}, "d": {"17", "sold", 0}, "e": {"bo", "desk", 2}} {
		if _, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Lot](id), (*Lot).Offer, o); err != nil {
			t.Fatal(err)
		}
	}
	c, _ := client.Open(dir)
	defer c.Close()
	for _, test := range []struct{ where, descending, want string }{
		{"seller=17 open=true", "", `b:70002 c: a:"vase"`},
		{"open=true seller=17", "true", `a:"vase" c: b:70002`},
		{"ends=2.. open=true seller=17", "", `c: a:"vase"`},
		{"seller=17 ends=2 open=true", "", "c:"},
		{"open=true seller", "true", `e:"desk" a:"vase" c: b:70002`},
		{"seller=17 ends", "", `has no index (there are: Lot.seller,ends where open=true)`},
		{"seller=a.. ends=2.. open=true", "", "ends needs a single value"},
	} {
		var got []string
		for a, err := range c.FindActors(t.Context(), map[string]string{"type": "Lot", "fields": "title", "descending": test.descending}, 0, strings.Fields(test.where)...) {
			text := a.ID + ":" + string(a.Fields["title"])
			if long := a.FieldsLarge["title"]; long != nil {
				text += strconv.Itoa(long.Size)
			}
			if err != nil && strings.Contains(err.Error(), test.want) {
				text = test.want
			} else if err != nil {
				text = err.Error()
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s finds %s, want %s", test.where, got, test.want)
		}
	}
	counts := map[string]int{}
	for tally, err := range c.CountActors(t.Context(), "Lot", "seller", 0, "open=true") {
		if counts[string(tally.Value)] = tally.Count; err != nil {
			t.Fatal(err)
		}
	}
	if !maps.Equal(counts, map[string]int{`"17"`: 3, `"bo"`: 1}) {
		t.Errorf("counted %v", counts)
	}
}
