package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// holdsFields has a value of one release's type in each kind of durable field.
type holdsFields[T any] struct {
	value   pawl.Value[T]
	entries pawl.Map[string, T]
	log     pawl.Log[T]
}

func (*holdsFields[T]) ActorType() string { return "Holder" }

// holder has the methods of all releases, since generic code cannot name those of a generic type.
type holder interface {
	Fill(ctx context.Context, value json.RawMessage) (pawl.None, error)
	Read(ctx context.Context, _ pawl.None) (string, error)
}

var holderReads = pawl.ReadOnly(holder.Read)

func holderRef(id string) pawl.Ref[holder] { return pawl.Ref[holder]{Type: "Holder", ID: id} }

func (k *holdsFields[T]) Fill(ctx context.Context, value json.RawMessage) (pawl.None, error) {
	var v T
	if err := json.Unmarshal(value, &v); err != nil {
		return pawl.None{}, err
	}
	k.value.Set(ctx, v)
	k.entries.Set(ctx, "k", v)
	k.log.Append(ctx, v)
	return pawl.None{}, nil
}

func (k *holdsFields[T]) Read(ctx context.Context, _ pawl.None) (string, error) {
	entry, _, err := k.entries.Get(ctx, "k")
	if err != nil {
		return "", err
	}
	last, err := k.log.Last(ctx, 1)
	return fmt.Sprint(append([]T{k.value.Get(ctx), entry}, last...)), err
}

// holderRelease is a process whose Holder has values of the type T.
type holderRelease[T any] struct {
	*pawl.App
	t   *testing.T
	ctx context.Context //nolint:containedctx // of the app
}

// deployHolder runs a release on a directory until use returns.
func deployHolder[T any](t *testing.T, dir string, use func(holderRelease[T]), opts ...pawl.TypeOption) {
	t.Helper()
	app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[holdsFields[T]](app, append(opts, holderReads)...) })
	use(holderRelease[T]{app, t, ctx})
	must(t, app.Close())
}

func (r holderRelease[T]) fill(id string, v T) {
	r.t.Helper()
	value, err := json.Marshal(v)
	must(r.t, err)
	_, err = pawl.Call(r.ctx, holderRef(id), holder.Fill, value)
	must(r.t, err)
}

// wantRead checks the value, the entry of the map and the last entry of the log.
func (r holderRelease[T]) wantRead(id string, want T) {
	r.t.Helper()
	got, err := pawl.Call(r.ctx, holderRef(id), holder.Read, pawl.None{})
	if err != nil || got != fmt.Sprint([]T{want, want, want}) {
		r.t.Errorf("the fields of %s have %v, %v; want %v in each", id, got, err, want)
	}
}

// wantRefusal checks that a read fails with a text.
func (r holderRelease[T]) wantRefusal(id, text string) {
	r.t.Helper()
	if got, err := pawl.Call(r.ctx, holderRef(id), holder.Read, pawl.None{}); !errors.Is(err, pawl.ErrBadState) || !strings.Contains(err.Error(), text) {
		r.t.Errorf("the read of %s gives %v, %v; want a refusal with %q", id, got, err, text)
	}
}

// withoutField declares that a field is gone from the values of each durable field.
func withoutField(name string) pawl.TypeOption {
	return pawl.Removed("value."+name, "entries."+name, "log."+name)
}
