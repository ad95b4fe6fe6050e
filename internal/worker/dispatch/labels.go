package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

type labelsKey struct{}

// WithLabels returns a context whose requests carry the labels l.
func WithLabels(ctx context.Context, l engine.Labels) context.Context {
	return context.WithValue(ctx, labelsKey{}, &l)
}

// LabelsOf returns the labels of WithLabels, or else those of the attempt to which ctx belongs.
func LabelsOf(ctx context.Context) engine.Labels {
	if l, ok := ctx.Value(labelsKey{}).(*engine.Labels); ok {
		return *l
	}
	return ""
}

// WithHeader returns ctx with the labels of HTTP headers; ctx itself if they have none.
func WithHeader(ctx context.Context, h map[string][]string) context.Context {
	if h["Traceparent"] == nil && h["Baggage"] == nil {
		return ctx
	}
	return WithLabels(ctx, LabelsOf(ctx).WithHeader(h))
}

// labels returns the labels of a request that the attempt makes with ctx, which need not be
// derived from the attempt.
func (attempt *Attempt) labels(ctx context.Context) engine.Labels {
	if l, ok := ctx.Value(labelsKey{}).(*engine.Labels); ok {
		return *l
	}
	return attempt.req.Labels
}

func checkLabels(l engine.Labels) error {
	return engine.CheckSize("the list of labels", len(l), engine.LabelLimit)
}
