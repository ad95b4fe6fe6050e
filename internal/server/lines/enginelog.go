package lines

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
)

// logRelay is a slog.Handler that sends warnings and errors to an application.
type logRelay struct {
	to       *atomic.Pointer[link] // nil until an application that handles the op log has said hello
	next     slog.Handler          // gets the records that no application takes
	copies   bool                  // next gets the other records too
	embedded bool                  // see EmbeddedLog
	attrs    []slog.Attr
}

// EmbeddedLog returns the logger for an engine that an application has started as its child. If it is the [Config.Logger], each
// application gets the records of its own workers, and the one with [Config.Parent] those of the engine. fallback gets
// only the records that no application takes, since it usually writes to the parent's standard error.
func EmbeddedLog(fallback slog.Handler) *slog.Logger {
	return slog.New(logRelay{to: new(atomic.Pointer[link]), next: fallback, embedded: true})
}

// relayLog returns the logger for the workers of an application that has sent its first hello.
func (l *link) relayLog() *slog.Logger {
	if !l.isFull || l.cfg.Stepwise {
		return l.cfg.Logger
	}
	own := logRelay{to: new(atomic.Pointer[link]), next: l.cfg.Logger.Handler(), copies: true}
	own.to.Store(l)
	if process, ok := own.next.(logRelay); ok && process.embedded {
		own.copies = false
		if l.cfg.Parent {
			process.to.Store(l)
		}
	}
	return slog.New(own)
}

// Enabled implements slog.Handler.
func (h logRelay) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn || h.next.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (h logRelay) Handle(ctx context.Context, r slog.Record) error {
	if l := h.to.Load(); l != nil && l.ctx.Err() == nil && r.Level >= slog.LevelWarn {
		l.send(h.message(r))
		if !h.copies {
			return nil
		}
	}
	if !h.next.Enabled(ctx, r.Level) {
		return nil
	}
	return h.next.Handle(ctx, r)
}

func (h logRelay) message(r slog.Record) *Message {
	m := &Message{Op: "log", Body: Body{LogOp: LogOp{Level: "warning"}, Text: r.Message}}
	if r.Level >= slog.LevelError {
		m.Level = "error"
	}
	for _, a := range slices.AppendSeq(slices.Clone(h.attrs), r.Attrs) {
		m.Attributes = append(m.Attributes, [2]string{a.Key, strings.ToValidUTF8(a.Value.Resolve().String(), "\uFFFD")})
	}
	return m
}

// WithAttrs implements slog.Handler.
func (h logRelay) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.next, h.attrs = h.next.WithAttrs(attrs), slices.Concat(h.attrs, attrs)
	return h
}

// WithGroup implements slog.Handler. An application gets the attributes without the name of their group.
func (h logRelay) WithGroup(name string) slog.Handler {
	h.next = h.next.WithGroup(name)
	return h
}
