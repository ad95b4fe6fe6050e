package wording

import (
	"context"
	"log/slog"
	"strings"
)

// Logger returns a logger that writes workflow=order in place of method=@workflow, and undo=refund in place of method=@undo.
// The attribute actor, which must come first, stays for the filters of error trackers. All texts pass [Plain].
func Logger(l *slog.Logger) *slog.Logger {
	if _, wrapped := l.Handler().(handler); wrapped {
		return l
	}
	return slog.New(handler{l.Handler()})
}

type handler struct{ slog.Handler }

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	plain, typ := slog.NewRecord(r.Time, r.Level, Plain(r.Message), r.PC), ""
	for a := range r.Attrs {
		_, isError := a.Value.Any().(error)
		switch {
		case a.Key == "actor":
			typ, _, _ = strings.Cut(a.Value.String(), "/")
		case a.Key == "method" && IsReserved(a.Value.String()):
			a = slog.String(Method(a.Value.String()), typ)
		case isError || a.Value.Kind() == slog.KindString:
			if text := a.Value.String(); Plain(text) != text {
				a.Value = slog.StringValue(Plain(text))
			}
		}
		plain.AddAttrs(a)
	}
	return h.Handler.Handle(ctx, plain)
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs)}
}

// WithGroup implements slog.Handler.
func (h handler) WithGroup(name string) slog.Handler { return handler{h.Handler.WithGroup(name)} }
