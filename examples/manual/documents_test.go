package manual

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: document

type Document struct {
	current  pawl.Value[string]     // the name of an object
	reserved pawl.Map[string, bool] // the uploads that may still be committed
}

func (d *Document) Reserve(ctx context.Context, _ pawl.None) (string, error) {
	name := rand.Text()
	d.reserved.Set(ctx, name, true)
	return name, pawl.Tell(ctx, pawl.Self(ctx, d), (*Document).Expire, name, pawl.After(2*time.Hour))
}

func (d *Document) Commit(ctx context.Context, name string) (out pawl.None, err error) {
	if _, ok, err := d.reserved.Get(ctx, name); err != nil {
		return out, err
	} else if !ok {
		return out, errors.New("the upload has expired")
	}
	d.reserved.Delete(ctx, name)
	if old := d.current.Get(ctx); old != "" {
		err = Discard.Start(ctx, old, old, pawl.After(2*time.Hour)).Err()
	}
	d.current.Set(ctx, name)
	return out, err
}

func (d *Document) Expire(ctx context.Context, name string) (out pawl.None, err error) {
	if _, ok, err := d.reserved.Get(ctx, name); !ok {
		return out, err
	}
	d.reserved.Delete(ctx, name)
	return out, Discard.Start(ctx, name, name).Err()
}

const Discard pawl.Workflow[string, pawl.None] = "discard"

func discard(ctx context.Context, name string) (pawl.None, error) {
	return pawl.ActOn(ctx, "remove", removeObject, name)
}

// end of snippet

var bucket = map[string]string{}

func removeObject(_ context.Context, name string) (pawl.None, error) {
	say("remove", bucket[name])
	delete(bucket, name)
	return pawl.None{}, nil
}

func (s stage) documents() {
	register := func(app *pawl.App) {
		pawl.Register[Document](app)
		pawl.RegisterWorkflow(app, Discard, discard)
	}
	s.play("documents", register, func(ctx context.Context, w *pawltest.World) {
		film := pawl.Actor[*Document]("film")
		upload := func(content string) string {
			name := must(pawl.Call(ctx, film, (*Document).Reserve, pawl.None{}))
			bucket[name] = content
			return name
		}
		must(pawl.Call(ctx, film, (*Document).Commit, upload("draft")))
		final := upload("final")
		must(pawl.Call(ctx, film, (*Document).Commit, final))
		w.Advance(3 * time.Hour)
		upload("abandoned")
		w.Advance(3 * time.Hour)
		say(bucket[final])
	})
}
