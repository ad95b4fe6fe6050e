package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Find is engine.Operator.Find for the application's code, which gets large values in place of their references.
func (c *Worker) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	page, err := c.Session().Operator().Find(ctx, s)
	for _, hit := range page.Items {
		fetch := c.Fetch(ctx, engine.Actor{Type: s.Type, ID: hit.ID})
		for i, value := range hit.Fields {
			if hit.Fields[i], err = fetch(value); err != nil {
				return engine.Hits{}, err
			}
		}
	}
	return page, err
}
