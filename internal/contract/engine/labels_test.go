package engine

import (
	"net/http"
	"strings"
	"testing"
)

func FuzzLabels(f *testing.F) {
	f.Add("a=1;p, b = x%20y,bad,traceparent=forged", "k,=", "v;+ %")
	f.Add(strings.Repeat("k", 2*LabelLimit)+"=v", "k", "")
	f.Fuzz(func(t *testing.T, baggage, key, value string) {
		l := Labels("").WithHeader(http.Header{"Baggage": {baggage}, "Traceparent": {"00-1-2-01"}})
		h := http.Header{}
		if l.SetHeader(h); len(l) > LabelLimit || h.Get("traceparent") != "00-1-2-01" || Labels("").WithHeader(h) != l {
			t.Errorf("the labels %q have the headers %q", l, h)
		}
		if got := l.With(key, value).Get(key); key != "" && got != value {
			t.Errorf("%q is %q, want %q", key, got, value)
		}
	})
}

func TestShapeOfAnswers(t *testing.T) {
	a := Ask{Example: []byte(`{"ok":false,"by":null}`)}
	for answer, fits := range map[string]bool{
		`{"OK":true}`: true, `{"by":"ann","event":7}`: true, `{"okk":true}`: false, `{"ok":"yes"}`: false, `true`: false, `null`: false, `{`: false,
	} {
		if err := a.Check([]byte(answer)); (err == nil) != fits {
			t.Errorf("%s: %v", answer, err)
		}
	}
}
