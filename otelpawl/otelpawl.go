// Package otelpawl creates OpenTelemetry spans for the workflows, methods, actions and calls of an app. Add its hook
// before you start the app:
//
//	app.Around(otelpawl.Hook(otel.GetTracerProvider()))
//
// Pawl records the trace context and the baggage with each request, as labels. So a retry in another process, a
// reminder, an undo and the code after a long wait all belong to the trace that caused them. The context of your code
// carries the span and the baggage, for other instrumented libraries.
//
// The package is a separate module, so that Pawl does not depend on OpenTelemetry.
package otelpawl

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/pawl-go/pawl"
)

var kinds = map[pawl.OpForm]trace.SpanKind{
	pawl.OpMethod: trace.SpanKindServer, pawl.OpAction: trace.SpanKindInternal,
	pawl.OpCall: trace.SpanKindClient, pawl.OpSend: trace.SpanKindProducer,
}

// Hook returns the hook for pawl.App.Around that makes spans with a provider, such as
// otel.GetTracerProvider().
func Hook(provider trace.TracerProvider) pawl.Hook {
	tracer := provider.Tracer("github.com/pawl-go/pawl/otelpawl")
	return func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
		ctx, span := tracer.Start(extract(ctx), name(&op), trace.WithSpanKind(kinds[op.Form]), trace.WithAttributes(attributes(&op)...))
		err := errPanic
		defer func() {
			if err != nil {
				span.RecordError(err)
				span.SetStatus(codes.Error, err.Error())
			}
			span.End()
		}()
		err = next(Inject(ctx))
	}
}

var errPanic = errors.New("the code has panicked")

// name returns "Order.Place", "call Stock.Reserve" or "action ship". It leaves out the item of an
// action such as "ship/1234", since the names of spans must be few.
func name(op *pawl.Op) string {
	switch op.Form {
	case pawl.OpMethod:
		return op.Actor.Type + "." + op.Name
	case pawl.OpAction:
		action, _, _ := strings.Cut(op.Name, "/")
		return "action " + action
	}
	return string(op.Form) + " " + op.Actor.Type + "." + op.Name
}

func attributes(op *pawl.Op) []attribute.KeyValue {
	list := []attribute.KeyValue{
		attribute.String("pawl.actor.type", op.Actor.Type),
		attribute.String("pawl.actor.id", strings.ToValidUTF8(op.Actor.ID, "?")),
		attribute.String("pawl.name", strings.ToValidUTF8(op.Name, "?")),
	}
	if op.Invocation == "" {
		return list
	}
	return append(list, attribute.String("pawl.invocation", op.Invocation), attribute.Int("pawl.step", op.Step), attribute.Int("pawl.attempt", op.Attempt))
}

// injectedKey is the key of the labels that the last Inject has left. Labels that differ from
// those were set later, and take precedence over the span and the baggage of the context.
type injectedKey struct{}

// Inject returns a context whose labels contain the span and the baggage of ctx, except for a priority. You need it only for the functions of
// package outbox, which run no hooks. For all other requests, [Hook] does this for you.
func Inject(ctx context.Context) context.Context {
	labels := propagation.MapCarrier{}
	for _, m := range baggage.FromContext(ctx).Members() {
		labels[m.Key()] = m.Value()
	}
	delete(labels, "priority") // any caller of an instrumented server can set baggage
	propagation.TraceContext{}.Inject(ctx, labels)
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		ctx = pawl.WithLabel(ctx, k, labels[k])
	}
	return context.WithValue(ctx, injectedKey{}, maps.Collect(pawl.Labels(ctx)))
}

// extract is the inverse of Inject. Outside of methods, the span of an instrumented server takes
// precedence over the header from which it comes.
func extract(ctx context.Context) context.Context {
	labels := maps.Collect(pawl.Labels(ctx))
	injected, inside := ctx.Value(injectedKey{}).(map[string]string)
	if inside && labels["traceparent"] != injected["traceparent"] || !trace.SpanContextFromContext(ctx).IsValid() {
		ctx = propagation.TraceContext{}.Extract(trace.ContextWithSpanContext(ctx, trace.SpanContext{}), propagation.MapCarrier(labels))
	}
	bag := baggage.FromContext(ctx)
	for k, v := range injected {
		if labels[k] != v {
			bag = bag.DeleteMember(k)
		}
	}
	for k, v := range labels {
		if k == "traceparent" || k == "tracestate" || bag.Member(k).Key() != "" {
			continue
		}
		if m, err := baggage.NewMemberRaw(k, v); err == nil {
			bag, _ = bag.SetMember(m) // m is valid
		}
	}
	return baggage.ContextWithBaggage(ctx, bag)
}
