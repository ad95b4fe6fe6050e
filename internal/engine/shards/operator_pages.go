package shards

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// pageBytes ends a merged page of questions or hits, which would else have the bytes of a page from each shard.
const pageBytes = 4 << 20

func (o operator) Types(ctx context.Context) ([]string, error) {
	lists, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) ([]string, error) { return o.at(shard).Types(ctx) })
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all), err
}

func (o operator) Actors(ctx context.Context, typ, from string, limit int) ([]engine.Actor, error) {
	lists, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) ([]engine.Actor, error) {
		return o.at(shard).Actors(ctx, typ, from, limit)
	})
	all := slices.Concat(lists...)
	slices.SortFunc(all, compareActors)
	return all[:min(len(all), max(0, limit))], err
}

func compareActors(a, b engine.Actor) int {
	return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.ID, b.ID))
}

// Find passes one cursor to all shards. It has the key of a hit, and the keys of all shards have one order.
func (o operator) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	pages, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) (engine.Hits, error) { return o.at(shard).Find(ctx, s) })
	if err != nil {
		return engine.Hits{}, err
	}
	var all []keyedHit
	for _, p := range pages {
		for _, h := range p.Items {
			place, _ := engine.PlaceOf(h.Cursor) // the engine has encoded it
			if all = append(all, keyedHit{h, place, h.Cursor == p.Next}); place.Order != all[0].place.Order {
				return engine.Hits{}, &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("the indexes of %s are changing in the shards: try again soon", s.Type)}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b keyedHit) int { return bytes.Compare(a.place.Key, b.place.Key) })
	if s.Descending {
		slices.Reverse(all)
	}
	page, size, unread := engine.Hits{Items: []engine.Hit{}}, 0, false
	for _, h := range all {
		n := len(page.Items)
		switch {
		case n > 0 && h.Cursor == page.Items[n-1].Cursor: // several shards count this value
			page.Items[n-1].Count += h.Count
		case n > 0 && (unread || n == s.Limit || n == engine.PageLimit || size > pageBytes):
			page.Next = page.Items[n-1].Cursor
			return page, nil
		default:
			page.Items, size = append(page.Items, h.Hit), size+h.Size()
		}
		unread = unread || h.beforeUnread
	}
	if unread {
		page.Next = page.Items[len(page.Items)-1].Cursor
	}
	return page, nil
}

type keyedHit struct {
	engine.Hit
	place        engine.Place
	beforeUnread bool // it ends the page of its shard, which has more
}

// Questions has a cursor for each shard. An engine only tells the cursor behind a page, so a shard whose page is used in part is
// asked again for just that part.
func (o operator) Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error) {
	if !q.Question.IsZero() && !q.Offers {
		return o.question(ctx, q)
	}
	if q.ID != "" {
		return o.at(o.shardOf(q.ID)).Questions(ctx, q)
	}
	from, err := parseQuestionsCursor(q.From, len(o.sessions))
	if err != nil {
		return nil, "", err
	}
	read := func(ctx context.Context, shard, limit int) (p askPage, err error) {
		if q := q; from[shard] != noMoreQuestions {
			q.From, q.Limit = from[shard], limit
			p.asks, p.next, err = o.at(shard).Questions(ctx, q)
		}
		p.next = cmp.Or(p.next, noMoreQuestions)
		return p, err
	}
	pages, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) (askPage, error) { return read(ctx, shard, q.Limit) })
	if err != nil {
		return nil, "", err
	}
	for shard := range pages {
		if engine.GapsOf(ctx).Has(shard) {
			pages[shard] = askPage{next: noMoreQuestions}
		}
	}
	shares := sharesOf(pages, cmp.Or(q.Limit, 100))
	used, err := askEach(ctx, o.all(), func(ctx context.Context, shard int) (askPage, error) {
		switch shares[shard] {
		case len(pages[shard].asks):
			return pages[shard], nil
		case 0:
			return askPage{next: from[shard]}, nil
		}
		return read(ctx, shard, shares[shard])
	})
	if err != nil {
		return nil, "", err
	}
	for shard, p := range used {
		page, from[shard] = append(page, p.asks...), p.next
	}
	slices.SortStableFunc(page, func(a, b engine.Ask) int { return compareAsks(&a, &b) })
	return page, formatQuestionsCursor(from), nil
}

// question returns the page with the question that a query names.
func (o operator) question(ctx context.Context, q engine.AskQuery) ([]engine.Ask, string, error) {
	page, err := askOwner(ctx, o, q.Question, func(ctx context.Context, op engine.Operator) ([]engine.Ask, error) {
		page, _, err := op.Questions(ctx, q)
		if len(page) == 0 && err == nil {
			err = engine.ErrNotFound
		}
		return page, err
	})
	if isNotFound(err) {
		err = nil
	}
	return page, "", err
}

type askPage struct {
	asks []engine.Ask
	next string
}

// sharesOf returns the number of questions that the merged page takes from the page of each shard.
func sharesOf(pages []askPage, limit int) []int {
	shares := make([]int, len(pages))
	for n, size := 0, 0; n < limit && size <= pageBytes; n++ {
		var first *engine.Ask
		owner := 0
		for shard, p := range pages {
			switch taken := shares[shard]; {
			case taken == len(p.asks) && p.next != noMoreQuestions: // its next question is not known
				return shares
			case taken < len(p.asks) && (first == nil || compareAsks(&p.asks[taken], first) < 0):
				first, owner = &p.asks[taken], shard
			}
		}
		if first == nil {
			break
		}
		if size += len(first.Subject); first.Offer != nil {
			size += len(first.Offer.Value)
		}
		shares[owner]++
	}
	return shares
}

// compareAsks compares the actors of questions or offers. All of one actor are in one shard, which has ordered them.
func compareAsks(a, b *engine.Ask) int {
	if a.Offer != nil {
		return compareActors(a.Offer.Actor, b.Offer.Actor)
	}
	return compareActors(a.Actor, b.Actor)
}

// noMoreQuestions stands for the cursor of a shard whose list has ended. The cursors of engines are longer.
const noMoreQuestions = "\xff"

func formatQuestionsCursor(from []string) string {
	parts, more := make([]string, len(from)), false
	for shard, cursor := range from {
		parts[shard], more = base64.RawURLEncoding.EncodeToString([]byte(cursor)), more || cursor != noMoreQuestions
	}
	if !more {
		return ""
	}
	return strings.Join(parts, ".")
}

func parseQuestionsCursor(text string, shards int) ([]string, error) {
	if text == "" {
		return make([]string, shards), nil
	}
	from := strings.Split(text, ".")
	for shard, part := range from {
		cursor, err := base64.RawURLEncoding.DecodeString(part)
		if from[shard] = string(cursor); err != nil || len(from) != shards {
			return nil, foreignCursor(text, shards)
		}
	}
	return from, nil
}
