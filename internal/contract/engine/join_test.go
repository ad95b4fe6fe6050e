package engine

import (
	"reflect"
	"strings"
	"testing"
)

func TestAnswersComeBackEqual(t *testing.T) {
	t.Parallel()
	want := []Answered{{Name: "none"}, {"failed", Outcome{Failure: &Failure{Code: "c", Message: "m", Detail: []byte{0}, Causes: []*Failure{{Message: "cause"}}}}}}
	for _, v := range []string{"null", `{"a": "<é>", "n": 1.50}`, " 1", "1,2", "\xff\x00", strings.Repeat("[", 10_000) + strings.Repeat("]", 10_000)} {
		want = append(want, Answered{"ü", Outcome{Value: []byte(v)}})
	}
	if got, err := DecodeAnswers(EncodeAnswers(want)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %.200v, %v", got, err)
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add([]byte(`[{"name":"a","value":1}]`))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = DecodeAnswers(b)
		if got, err := DecodeAnswers(EncodeAnswers([]Answered{{"a", Outcome{Value: b}}})); err != nil || string(got[0].Value) != string(b) {
			t.Errorf("%q comes back as %v, %v", b, got, err)
		}
	})
}
