package manual

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var ErrNoFunds = errors.New("not enough funds")

func init() { pawl.RegisterError("no_funds", ErrNoFunds) }

// snippet: convert-state
type GiftCard struct {
	cents pawl.Value[int]
}

type (
	inDollars struct{ dollars int }
	inCents   struct{ cents int }
)

func toCents(old inDollars) (inCents, error) {
	return inCents{cents: 100 * old.dollars}, nil
}

func registerGiftCards(app *pawl.App) {
	pawl.Register[GiftCard](app, pawl.Convert(2, toCents))
}

func (g *GiftCard) Add(ctx context.Context, cents int) (int, error) {
	return g.cents.Update(ctx, func(n int) int { return n + cents }), nil
}

// snippet: drop-duplicates
type Receipt struct {
	ID    string
	Cents int
}

type Revenue struct {
	total pawl.Value[int]
	seen  pawl.Map[string, bool]
}

func (r *Revenue) Book(ctx context.Context, receipt Receipt) (int, error) {
	if _, seen, err := r.seen.Get(ctx, receipt.ID); seen || err != nil {
		return r.total.Get(ctx), err
	}
	r.seen.Set(ctx, receipt.ID, true)
	total := r.total.Update(ctx, func(n int) int { return n + receipt.Cents })
	return total, pawl.Tell(ctx, pawl.Self(ctx, r), (*Revenue).Forget, receipt.ID, pawl.After(30*24*time.Hour))
}

func (r *Revenue) Forget(ctx context.Context, id string) (pawl.None, error) {
	r.seen.Delete(ctx, id)
	return pawl.None{}, nil
}

// snippet: expire
type Room struct {
	posted   pawl.Value[int]
	messages pawl.Log[string]
}

func (r *Room) Post(ctx context.Context, text string) (int, error) {
	r.messages.Append(ctx, text)
	posted := r.posted.Update(ctx, func(n int) int { return n + 1 })
	return posted, pawl.Schedule(ctx, pawl.Self(ctx, r), "expire", (*Room).Expire, pawl.None{}, pawl.After(30*24*time.Hour))
}

func (r *Room) Expire(ctx context.Context, _ pawl.None) (pawl.None, error) {
	pawl.ClearState(ctx)
	return pawl.None{}, nil
}

// end of snippet

func (r *Room) Read(ctx context.Context, _ pawl.None) ([]string, error) {
	return r.messages.Last(ctx, 10)
}

func hostActorRecipes(app *pawl.App) {
	registerGiftCards(app)
	pawl.Register[Revenue](app)
	pawl.Register[Room](app)
}

// actorRecipes are scenes that return their observations.
var actorRecipes = []struct {
	name  string
	scene func(context.Context, *pawltest.World) []any
}{
	{"convert state", func(ctx context.Context, w *pawltest.World) []any {
		card := pawl.Actor[*GiftCard]("ann")
		before := must(pawl.Call(ctx, card, (*GiftCard).Add, must(toCents(inDollars{50})).cents))
		w.Advance(time.Hour) // the actor leaves memory
		return []any{before, must(pawl.Call(ctx, card, (*GiftCard).Add, 150))}
	}},
	{"drop duplicates", func(ctx context.Context, w *pawltest.World) (seen []any) {
		for _, id := range []string{"r1", "r1", "r2", "r1"} { // the last comes after 33 days
			seen = append(seen, must(pawl.Call(ctx, pawl.Actor[*Revenue]("shop"), (*Revenue).Book, Receipt{id, 5})))
			w.Advance(11 * day)
		}
		return seen
	}},
	{"expire", func(ctx context.Context, w *pawltest.World) (seen []any) {
		room := pawl.Actor[*Room]("lobby")
		for _, silence := range []time.Duration{29 * day, 29 * day, 31 * day, 0} {
			seen = append(seen, must(pawl.Call(ctx, room, (*Room).Post, "hi")))
			w.Advance(silence)
		}
		return append(seen, len(must(pawl.Call(ctx, room, (*Room).Read, pawl.None{}))))
	}},
}

func (s stage) actorRecipes() {
	for _, r := range actorRecipes {
		s.play(r.name, hostActorRecipes, func(ctx context.Context, w *pawltest.World) { say(r.scene(ctx, w)...) })
	}
}

func TestCrashesChangeNoRecipeForActors(t *testing.T) {
	for _, r := range actorRecipes {
		t.Run(r.name, func(t *testing.T) {
			var want []any
			pawltest.Run(t, func(w *pawltest.World) {
				host(w, hostActorRecipes)
				want = r.scene(w.Context(), w)
			})
			pawltest.Explore(t, func(w *pawltest.World) {
				host(w, hostActorRecipes)
				if got := r.scene(w.Context(), w); !slices.Equal(got, want) {
					w.Errorf("the scene sees %v, and without a crash %v", got, want)
				}
			}, pawltest.Failures(1))
		})
	}
}
