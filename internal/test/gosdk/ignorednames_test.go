package gosdk

import (
	"encoding/json"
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

func TestAFormerNameThatCannotWorkIsRefused(t *testing.T) {
	wantRefusedName[takenName](t, `the former name "Cents" belongs to two fields`)
	wantRefusedName[[]sharedName](t, `the former name "Cents" belongs to two fields`)
	wantRefusedName[decodesItself](t, "decodes itself")
	wantRefusedName[wasCents](t, "only the default codec", pawl.WithCodec(ownJSON{}))
}

// wantRefusedName checks that an app does not start, and gives a reason for each of the three durable fields with a type.
func wantRefusedName[T any](t *testing.T, reason string, opts ...pawl.TypeOption) {
	t.Helper()
	app, err := pawl.Open(t.Context(), engineURL(t.TempDir()), pawl.Config{App: "test"})
	must(t, err)
	defer func() { must(t, app.Close()) }()
	pawl.Register[holdsFields[T]](app, opts...)
	if err := app.Start(t.Context()); err == nil || strings.Count(err.Error(), reason) != 3 {
		t.Errorf("the start gives %v; want %s once for each durable field", err, reason)
	}
}
