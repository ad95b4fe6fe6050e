package gosdk

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Guestbook has a durable field of each kind.
type Guestbook struct {
	owner  pawl.Value[string] `pawl:"owner,index"`
	visits pawl.Map[string, int]
	lines  pawl.Log[string]
}

var guestbook = pawl.Actor[*Guestbook]("g")

// Do performs words, and describes the state that the method then sees. A word that is no command signs the book.
func (g *Guestbook) Do(ctx context.Context, words string) (string, error) {
	for word := range strings.FieldsSeq(words) {
		var err error
		switch word {
		case "clear":
			pawl.ClearState(ctx)
		case "fail":
			err = pawl.Final(errors.New("no"))
		case "act":
			_, err = pawl.Act(ctx, "clear", func(ctx context.Context) (int, error) { pawl.ClearState(ctx); return 0, nil }, pawl.ReadStep)
		default:
			g.owner.Set(ctx, word)
			g.visits.Set(ctx, word, int(g.lines.Append(ctx, word)))
		}
		if err != nil {
			return "", err
		}
	}
	visits, err := g.visits.Len(ctx)
	lines, errOfLines := g.lines.Last(ctx, 10)
	keys, errOfKeys := pawl.State(ctx).Keys(ctx)
	return fmt.Sprintf("%q %d %v %v", g.owner.Get(ctx), visits, lines, keys), errors.Join(err, errOfLines, errOfKeys)
}

func (g *Guestbook) Peek(ctx context.Context, words string) (string, error) { return g.Do(ctx, words) }

func hostGuestbooks(app *pawl.App) { pawl.Register[Guestbook](app, pawl.ReadOnly((*Guestbook).Peek)) }

func wantGuestbook(w *pawltest.World, words, want string) {
	w.Helper()
	if got, err := pawl.Call(w.Context(), guestbook, (*Guestbook).Do, words); got != want || (err != nil) != (want == "") {
		w.Fatalf("%q gives %s, %v; want %s", words, got, err, want)
	}
}

func TestClearStateIsAWriteOfItsMethod(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(hostGuestbooks)
		wantGuestbook(w, "clear", `"" 0 [] []`)
		wantGuestbook(w, "ann bo", `"bo" 2 [ann bo] [lines owner]`)
		wantGuestbook(w, "clear cy fail", "")
		wantGuestbook(w, "", `"bo" 2 [ann bo] [lines owner]`)
		wantGuestbook(w, "di clear ed", `"ed" 1 [ed] [lines owner]`)
		wantGuestbook(w, "clear", `"" 0 [] []`)
		wantGuestbook(w, "", `"" 0 [] []`)
		if counts, err := pawl.Count[*Guestbook](w.Context(), "owner"); len(counts) > 0 || err != nil {
			w.Errorf("the index has %v, %v", counts, err)
		}
	}, pawltest.Failures(1))
}

func TestFollowersOfAClearedLogGetAGap(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(hostGuestbooks)
		follow := func(after string) (read func(want string) (cursor string), stop func()) {
			next, stop := iter.Pull2(pawl.Follow[string](w.Context(), guestbook, "lines", after))
			return func(want string) (cursor string) {
				w.Helper()
				for one := range strings.FieldsSeq(want) {
					u, err, _ := next()
					if cursor = u.Cursor; fmt.Sprint(u.Form, u.Position, u.Value) != one || err != nil {
						w.Fatalf("got %+v, %v; want %s", u, err, one)
					}
				}
				return cursor
			}, stop
		}
		wantGuestbook(w, "ann", `"ann" 1 [ann] [lines owner]`)
		connected, stop := follow("")
		defer stop()
		cursor := connected("entry1ann")
		wantGuestbook(w, "clear", `"" 0 [] []`)
		connected("gap1")
		wantGuestbook(w, "bo cy", `"cy" 2 [bo cy] [lines owner]`)
		connected("entry1bo entry2cy")
		returning, stop := follow(cursor) // its position exists again, in another log
		defer stop()
		returning("gap1 entry1bo entry2cy")
		wantGuestbook(w, "clear di ed flo", `"flo" 3 [di ed flo] [lines owner]`)
		connected("gap1 entry1di entry2ed entry3flo")
	})
}

func TestOnlyAMethodThatMayWriteClearsTheState(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		const sweeper pawl.Workflow[int, int] = "sweeper"
		w.Host(func(app *pawl.App) {
			hostGuestbooks(app)
			pawl.RegisterWorkflow(app, sweeper, func(ctx context.Context, _ int) (int, error) { pawl.ClearState(ctx); return 0, nil })
		})
		wantGuestbook(w, "ann", `"ann" 1 [ann] [lines owner]`)
		if _, err := pawl.Call(w.Context(), guestbook, (*Guestbook).Peek, "clear"); !errors.Is(err, pawl.ErrReadOnly) {
			w.Errorf("a read-only method gets %v", err)
		}
		if _, err := pawl.Call(w.Context(), guestbook, (*Guestbook).Do, "act"); !errors.Is(err, pawl.ErrReadOnly) {
			w.Errorf("an action gets %v", err)
		}
		if _, err := sweeper.Start(w.Context(), "s", 0).Wait(w.Context()); err == nil || !strings.Contains(err.Error(), "a workflow has no state") {
			w.Errorf("a workflow gets %v", err)
		}
		wantGuestbook(w, "", `"ann" 1 [ann] [lines owner]`)
	})
}
