package local

import (
	"encoding/json"
	"log/slog"
	"net/url"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestOldActsExpire(t *testing.T) {
	const day = 24 * time.Hour
	for query, want := range map[string][]string{"": {"0", "29", "365"}, "audit=30d": {"0", "29"}, "audit=3650d": {"0", "29", "365", "367"}} {
		s, err := parseURL(&url.URL{Scheme: "local", Path: t.TempDir(), RawQuery: "durability=process&" + query}, engine.Options{App: "shop", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		e, err := openEngine(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		defer e.close()
		for _, age := range []int{0, 29, 365, 367} {
			a := audit.New("purge", s.Now().Add(-time.Duration(age)*day))
			a.Objects = []audit.Object{{Type: "Cart", ID: strconv.Itoa(age)}}
			if err := (operator{e: e}).Write(t.Context(), e.trailActor(), a.Writes()); err != nil {
				t.Fatal(err)
			}
		}
		if err := e.expireActs(); err != nil {
			t.Fatal(err)
		}
		acts, _ := e.scan(e.trailActor(), "acts", "", 10)
		index, _ := e.scan(e.trailActor(), "actors", "", 10)
		var got []string
		for _, c := range acts {
			var a audit.Act
			if err := json.Unmarshal(c.Value, &a); err != nil {
				t.Fatal(err)
			}
			got = append(got, a.Objects[0].ID)
		}
		if !slices.Equal(got, want) || len(index) != len(want) {
			t.Errorf("%q keeps the acts of the ages %v and %d entries of the index, want %v", query, got, len(index), want)
		}
	}
}
