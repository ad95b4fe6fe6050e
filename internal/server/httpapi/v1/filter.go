package v1

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// filter lists the parameters that select invocations.
const filter = "type id prefix method status form root key error cause since until by label at release only"

// queryOf reads the filter, and the order.
func queryOf(v url.Values) (q engine.Query, err error) {
	q = engine.Query{
		Type: v.Get("type"), ID: v.Get("id"), Prefix: v.Get("prefix"), Method: v.Get("method"), Status: engine.Status(v.Get("status")),
		Key: v.Get("key"), Error: v.Get("error"), Cause: v.Get("cause"), Order: engine.Order(v.Get("order")), At: v.Get("at"), Release: v.Get("release"),
	}
	if q.Labels, err = engine.ParseLabelFilter(strings.Join(v["label"], ",")); err != nil {
		return q, err
	}
	if _, err := among(v, "status", engine.Statuses...); err != nil {
		return q, err
	}
	if q.Only = engine.Only(v.Get("only")); q.Only != "" && q.Only != engine.KeptRuns && q.Only != engine.OpenReports {
		return q, problem(CodeBadRequest, "only=%s: it is runs or reports", q.Only)
	}
	forms, err := among(v, "form", view.FormOf(engine.KindTell), view.FormOf(engine.KindNested), view.FormOf(engine.KindCall))
	if q.Kinds = uint8(forms); err != nil {
		return q, err
	}
	if q.Order != "" && q.Order != engine.OrderOldest && q.Order != engine.OrderLongest {
		return q, problem(CodeBadRequest, "order=%s: it is oldest or longest; leave it out for the newest first", q.Order)
	}
	if text := v.Get("root"); text != "" {
		if q.Root, err = engine.ParseID(text); err != nil {
			return q, problem(CodeBadRequest, "root=%s is not an invocation id", text)
		}
	}
	q.By = engine.TimeOf(v.Get("by"))
	if err := view.CheckBy(q.By); err != nil {
		return q, problem(CodeBadRequest, "%s", errors.Unwrap(err))
	}
	if text := v.Get("since"); text != "" {
		q.Since, err = moment("since", text)
	}
	if text := v.Get("until"); text != "" && err == nil {
		q.Until, err = moment("until", text)
	}
	return q, err
}

// among reads a parameter that lists some of the known words, with commas between. It returns the
// set of their indexes.
func among[T ~string](v url.Values, name string, known ...T) (set uint, err error) {
	if v.Get(name) == "" {
		return 0, nil
	}
	var words []string
	for _, k := range known {
		words = append(words, string(k))
	}
	for word := range strings.SplitSeq(v.Get(name), ",") {
		i := slices.Index(words, word)
		if i < 0 {
			return 0, problem(CodeBadRequest, "%s=%s: it is one of %s", name, word, strings.Join(words, ", "))
		}
		set |= 1 << i
	}
	return set, nil
}

// moment reads a time, or how long ago.
func moment(name, text string) (time.Time, error) {
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return t, nil
	}
	d, err := duration(text)
	if err != nil {
		return time.Time{}, problem(CodeBadRequest, "%s=%s: use a time such as 2026-01-02T15:04:05Z, or how long ago, such as 10m or 7d", name, text)
	}
	return time.Now().Add(-d), nil
}
