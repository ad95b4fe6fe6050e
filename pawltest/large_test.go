package pawltest_test

import (
	"cmp"
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Album keeps a large value.
type Album struct{ photo pawl.Value[string] }

func (a *Album) Put(ctx context.Context, photo string) (int, error) {
	a.photo.Set(ctx, photo)
	return len(photo), nil
}

func (*Album) Share(ctx context.Context, photo string) (int, error) {
	friend := pawl.Actor[*Album]("friend")
	sharp, err := pawl.Act(ctx, "sharpen", func(context.Context) (string, error) { return photo + "!", nil })
	size, putErr := pawl.Call(ctx, friend, (*Album).Put, sharp, pawl.Undo(friend, (*Album).Put, photo))
	return size, cmp.Or(err, putErr)
}

var photo = strings.Repeat("pixel ", 1<<20)

func TestStubsGetLargeValues(t *testing.T) {
	album := new(Album)
	ctx := pawltest.Context(t, "ann", album)
	pawltest.Stub(ctx, (*Album).Put, func(_ pawl.Ref[*Album], in string) (int, error) { return len(in), nil })
	if size, err := album.Share(ctx, photo); size != len(photo)+1 || err != nil {
		t.Errorf("the stub has got %d bytes: %v", size, err)
	}
	if undone := pawltest.Undone(ctx, (*Album).Put); len(undone) != 1 || undone[0] != photo {
		t.Errorf("%d undos, or one with another photo", len(undone))
	}
}

func TestWorldShowsLargeValues(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[Album](app) })
		if _, err := pawl.Call(w.Context(), pawl.Actor[*Album]("ann"), (*Album).Share, photo); err != nil {
			w.Fatal(err)
		}
		if got := pawltest.State(w, pawl.Actor[*Album]("friend"))["photo"]; string(got) != `"`+photo+`!"` {
			w.Errorf("the field has %d bytes", len(got))
		}
		if timeline := w.Timeline(); !strings.Contains(timeline, `begins with "pixel pixel`) || strings.Contains(timeline, "~") {
			w.Errorf("the timeline is\n%s", timeline)
		}
	})
}
