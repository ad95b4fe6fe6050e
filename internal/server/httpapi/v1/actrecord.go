package v1

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

const (
	// outcomePatience bounds the wait for the record of an outcome: longer than a take-over lasts.
	outcomePatience = 10 * time.Second
	// unkeptPatience bounds each wait for the trail in an act with the rule evenUnkept.
	unkeptPatience = time.Second
)

// recording returns the handler of a route that keeps its acts in the audit trail: the intent before the act, and the outcome
// before the answer.
func (h *Handler) recording(d *described) serve {
	do, action, shape := d.serve, actionOf(d), d.in
	if action.rule == never {
		return do
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		if action.rule == byOperator && visitorOf(r).Name == "" && viaOf(r) == audit.ViaHTTP {
			return do(w, r)
		}
		act := newAct(r, action.name)
		switch changes, err := h.describeAct(act, r, shape); {
		case err != nil:
			return err
		case !changes:
			return do(w, r)
		}
		if action.name == actionErase {
			if err := h.beginErasure(act, r); err != nil {
				return err
			}
		}
		patience := outcomePatience
		if action.rule == evenUnkept {
			patience = unkeptPatience
			h.keepOrLog(r.Context(), act, patience)
		} else if err := h.keepIntent(r.Context(), act); err != nil {
			return err
		}
		answer := &actAnswer{ResponseWriter: w, end: func(v any, err error) {
			endAct(act, v, err)
			noteInvocation(act, w.Header().Get(HeaderInvocation))
			h.keepOrLog(r.Context(), act, patience)
		}}
		err := do(answer, r)
		answer.finish(err)
		return err
	}
}

// beginErasure masks the act of an erasure once all shards answer. Until then the trail must not show the actor as erased.
func (h *Handler) beginErasure(act *audit.Act, r *http.Request) error {
	err := h.awaitAllShards(r.Context())
	if err == nil {
		maskAll(act)
		return nil
	}
	act.End(audit.Failed, string(engine.ErrUnavailable), time.Now())
	h.keepOrLog(r.Context(), act, outcomePatience)
	return err
}

// keepIntent records an act that has not begun. After an error the act must not happen.
func (h *Handler) keepIntent(ctx context.Context, act *audit.Act) error {
	err := h.trail.Write(ctx, h.rt.Session(), act)
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	return unchanged("the audit trail cannot be written: " + problemOf(err).Detail)
}

// keepOrLog records an act that happens in any case, also if its sender has left.
func (h *Handler) keepOrLog(ctx context.Context, act *audit.Act, patience time.Duration) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	if err := h.trail.Write(ctx, h.rt.Session(), act); err != nil {
		h.cfg.Logger.Warn("this command or its outcome may be missing from the audit trail", "act", act, "error", err)
	}
}

// newAct returns an act of the sender of a request.
func newAct(r *http.Request, action string) *audit.Act {
	act := audit.New(action, time.Now())
	name := visitorOf(r).Name
	stated, _ := url.PathUnescape(r.Header.Get(HeaderUser)) // a malformed name is none
	act.Person, act.Verified, act.Via = cmp.Or(name, stated), name != "", viaOf(r)
	act.Address, _, _ = net.SplitHostPort(r.RemoteAddr) // a socket has none
	return act
}

func viaOf(r *http.Request) string {
	if via := r.Header.Get(HeaderVia); via == audit.ViaCommand || via == audit.ViaConsole {
		return via
	}
	return audit.ViaHTTP
}

// actAnswer calls end once, before the first byte of an answer leaves: a command that serves itself ends when it has its answer.
type actAnswer struct {
	http.ResponseWriter
	value any // of a JSON answer; write sets it
	end   func(value any, err error)
}

func (a *actAnswer) finish(err error) {
	if end := a.end; end != nil {
		a.end = nil
		end(a.value, err)
	}
}

func (a *actAnswer) WriteHeader(status int) {
	a.finish(nil)
	a.ResponseWriter.WriteHeader(status)
}

func (a *actAnswer) Write(b []byte) (int, error) {
	a.finish(nil)
	return a.ResponseWriter.Write(b)
}

// Unwrap is for http.ResponseController.
func (a *actAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
