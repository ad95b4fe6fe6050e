package engine

import (
	"net/url"
	"slices"
	"strings"
)

// Labels are pairs of keys and values that travel with requests, in the form of W3C baggage:
// "key=value,key=value", percent-encoded. The keys "traceparent" and "tracestate" stand for the
// headers of W3C trace context.
type Labels string

// Limits of the labels of a request.
const (
	LabelLimit = 8 << 10 // bytes, encoded
	mostLabels = 64
)

// LabelPriority is the key of the label that orders the work under a limit. Proxies and instrumented servers pass on
// the baggage of any caller, so over HTTP this label has a header of its own, which only /v1 reads.
const (
	LabelPriority  = "priority"
	HeaderPriority = "Pawl-Priority"
)

var traceHeaders = []string{"traceparent", "tracestate"}

// All yields the keys and values. It skips malformed members, and drops their properties.
func (l Labels) All(yield func(key, value string) bool) {
	for member := range strings.SplitSeq(string(l), ",") {
		member, _, _ = strings.Cut(member, ";")
		k, v, ok := strings.Cut(member, "=")
		k, badKey := url.PathUnescape(strings.TrimSpace(k))
		v, badValue := url.PathUnescape(strings.TrimSpace(v))
		if ok && badKey == nil && badValue == nil && !yield(k, v) {
			return
		}
	}
}

// Get returns the value of a key, or "".
func (l Labels) Get(key string) string {
	for k, v := range l.All {
		if k == key {
			return v
		}
	}
	return ""
}

// With returns the labels with a key set to a value. An empty value removes the key.
func (l Labels) With(key, value string) Labels {
	prefix := escapeLabel(key) + "="
	members := slices.DeleteFunc(strings.Split(string(l), ","), func(m string) bool { return m == "" || strings.HasPrefix(m, prefix) })
	if key != "" && value != "" {
		members = append(members, prefix+escapeLabel(value))
	}
	return Labels(strings.Join(members, ","))
}

// UpdatedBy returns the labels with the values that others have, except for their trace context. It returns l itself if no value changes.
func (l Labels) UpdatedBy(others Labels) Labels {
	for k, v := range others.All {
		if !slices.Contains(traceHeaders, k) && l.Get(k) != v {
			l = l.With(k, v)
		}
	}
	return l
}

func escapeLabel(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// WithHeader returns the labels with those of the HTTP headers traceparent, tracestate and
// baggage, except for a priority. It drops members beyond the limits, as W3C allows, and leaves room for a trace
// context that is added later.
func (l Labels) WithHeader(h map[string][]string) Labels {
	const room = 1 << 10
	add := func(k, v string) {
		if more := l.With(k, v); len(more) <= LabelLimit-room {
			l = more
		}
	}
	if parent := h["Traceparent"]; len(parent) > 0 {
		add("traceparent", parent[0])
		add("tracestate", strings.Join(h["Tracestate"], ","))
	}
	n := 0
	for k, v := range Labels(strings.Join(h["Baggage"], ",")).All {
		if n++; n <= mostLabels && k != LabelPriority && !slices.Contains(traceHeaders, k) {
			add(k, v)
		}
	}
	return l
}

// WithPriorityHeader returns the labels with the priority of the HTTP header Pawl-Priority, if there is one.
func (l Labels) WithPriorityHeader(h map[string][]string) Labels {
	if v := h[HeaderPriority]; len(v) > 0 {
		return l.With(LabelPriority, Labels(LabelPriority+"="+v[0]).Get(LabelPriority))
	}
	return l
}

// SetHeader sets the HTTP headers traceparent, tracestate, Pawl-Priority and baggage, as far as there are
// labels for them.
func (l Labels) SetHeader(h interface{ Set(key, value string) }) {
	for _, name := range traceHeaders {
		if v := l.Get(name); v != "" {
			h.Set(name, v)
			l = l.With(name, "")
		}
	}
	if v := l.Get(LabelPriority); v != "" {
		h.Set(HeaderPriority, escapeLabel(v))
		l = l.With(LabelPriority, "")
	}
	if l != "" {
		h.Set("baggage", string(l))
	}
}
