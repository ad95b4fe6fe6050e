// Package pages has the workflow that internal/bench/shapes times and internal/bench/internal/cost counts: actions that return pages of text.
package pages

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
)

// Workflow returns the number of bytes that its actions have returned.
const Workflow pawl.Workflow[shape.Shape, int] = "pages"

// Register makes an application host Workflow.
func Register(app *pawl.App, text shape.Text, keep time.Duration) {
	fetch := func(_ context.Context, bytes int) (shape.Page, error) { return text.Page(bytes), nil }
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	pawl.RegisterWorkflow(app, Workflow, func(ctx context.Context, s shape.Shape) (sum int, _ error) {
		for range s.Steps {
			page, err := pawl.ActOn(ctx, "fetch", fetch, s.Bytes)
			if err != nil {
				return 0, err
			}
			sum += len(page.Text)
		}
		return sum, nil
	}, pawl.Keep(keep))
}
