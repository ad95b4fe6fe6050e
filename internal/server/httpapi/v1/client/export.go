package client

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The changes of a busy application may never fit one page. An export then ends after quietPasses passes in a row that have
// found nothing new, and fails after mostPasses.
const quietPasses, mostPasses = 3, 20

// Export calls give once for each invocation that a filter selects, and returns the first error of give. It keeps their ids in memory.
// With values it fetches the large ones too, as far as they are kept.
//
// An invocation that changes between two pages moves to the top of the list. So each further pass reads the list down to
// the place where the pass before has begun, until a pass has only one page, which is a snapshot.
func (c *Client) Export(ctx context.Context, f Filter, withValues bool, give func(*v1.Invocation) error) error {
	now := time.Now()
	f.Since, f.Until = fixedMoment(f.Since, now), fixedMoment(f.Until, now)
	x := export{c: c, query: valuesOf(f.Fields()), give: give, seen: map[string]bool{}}
	x.query.Set("values", strconv.FormatBool(withValues))
	goal, quiet := "", 0
	for range mostPasses {
		top, err := x.page(ctx, "", 1)
		if err != nil {
			return err
		}
		known := len(x.seen)
		pages, err := x.pass(ctx, goal)
		if quiet++; len(x.seen) > known {
			quiet = 0
		}
		if err != nil || pages == 1 || quiet == quietPasses {
			return err
		}
		goal = top.Next
	}
	return &engine.Error{Code: engine.ErrOverloaded, Err: errors.New("the export is incomplete, since the list grows faster than it is read: select a range of times that has passed")}
}

// fixedMoment turns an age into a time, since the age would mean another time for each page.
func fixedMoment(text string, now time.Time) string {
	if age, err := engine.ParseAge(text); err == nil && text != "" {
		return now.Add(-age).Format(time.RFC3339Nano)
	}
	return text
}

type export struct {
	c     *Client
	query url.Values
	give  func(*v1.Invocation) error
	seen  map[string]bool
}

// pass gives the new invocations from the top of the list down to a cursor, or to the end if that is empty.
func (x *export) pass(ctx context.Context, goal string) (pages int, _ error) {
	for cursor := ""; pages == 0 || cursor != "" && !view.HasReached(cursor, goal); pages++ {
		p, err := x.page(ctx, cursor, v1.MostInvocations)
		for i := 0; i < len(p.Items) && err == nil; i++ {
			in := p.Items[i]
			if x.seen[in.ID] {
				continue
			}
			if in, err = x.c.withValues(ctx, in); err == nil {
				x.seen[in.ID], err = true, x.give(&in)
			}
		}
		if err != nil {
			return pages, err
		}
		cursor = p.Next
	}
	return pages, nil
}

func (x *export) page(ctx context.Context, cursor string, limit int) (p v1.Page[v1.Invocation], _ error) {
	q := maps.Clone(x.query)
	if q.Set("limit", strconv.Itoa(limit)); cursor != "" {
		q.Set("cursor", cursor)
	}
	err := x.c.get(ctx, "/v1/invocations", q, &p)
	return p, err
}
