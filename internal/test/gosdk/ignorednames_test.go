package gosdk

import (
	"encoding/json"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// These types have tags was= that cannot work.

type takenName struct {
	Amount int `pawl:",was=Cents"`
	Cents  int
	Note   string `pawl:",was=Remark"`
}

type sharedName struct {
	Net   int `pawl:",was=Cents"`
	Gross int `pawl:",was=cents,was=Total"`
}

type decodesItself struct {
	Amount int `pawl:",was=Cents"`
}

func (d *decodesItself) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, (*namedAmount)(d)) }

// ownJSON is a codec of the user's whose records look like those of the default codec.
type ownJSON struct{}

func (ownJSON) ContentType() string             { return "application/json" }
func (ownJSON) Marshal(v any) ([]byte, error)   { return json.Marshal(v) }
func (ownJSON) Unmarshal(b []byte, v any) error { return json.Unmarshal(b, v) }

func TestAFormerNameThatCannotWorkIsIgnored(t *testing.T) {
	type (
		centsAndRemark struct {
			Cents  int
			Remark string
		}
		centsAndTotal struct{ Cents, Total int }
	)
	t.Run("another field has the name", func(t *testing.T) {
		wantIgnored(t, centsAndRemark{500, "hi"}, takenName{Cents: 500, Note: "hi"}, `the former name \"Cents\" belongs to two fields`)
	})
	t.Run("two fields have had the name", func(t *testing.T) {
		wantIgnored(t, []centsAndTotal{{500, 7}}, []sharedName{{Gross: 7}}, `the former name \"Cents\" belongs to two fields`, withoutField("Cents"))
	})
	t.Run("the type decodes itself", func(t *testing.T) {
		wantIgnored(t, namedCents{500}, decodesItself{}, "decodes itself")
	})
	t.Run("the cell has its own codec", func(t *testing.T) {
		wantIgnored(t, namedCents{500}, wasCents{}, "only the default codec", pawl.WithCodec(ownJSON{}))
	})
}

// wantIgnored stores a value, and checks that the next release starts with a warning for each durable field, and reads the wanted value.
func wantIgnored[Old, New any](t *testing.T, stored Old, want New, warning string, opts ...pawl.TypeOption) {
	t.Helper()
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[Old]) { r.fill("a", stored) })
	var log strings.Builder
	app, ctx := openIn(t, dir, pawl.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}, func(app *pawl.App) {
		pawl.Register[holdsFields[New]](app, append(opts, holderReads)...)
	})
	holderRelease[New]{app, t, ctx}.wantRead("a", want)
	for u, err := range pawl.Follow[New](ctx, holderRef("a"), "log", "") {
		if err != nil || !reflect.DeepEqual(u.Value, want) {
			t.Errorf("a follower gets %+v, %v; want %+v", u.Value, err, want)
		}
		break
	}
	must(t, app.Close())
	if got := log.String(); !strings.Contains(got, "was= inside a value is ignored") || strings.Count(got, warning) != 3 {
		t.Errorf("the log has %s; want %s once for each cell", got, warning)
	}
}
