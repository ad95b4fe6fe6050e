package wording

import (
	"reflect"
	"strings"
	"testing"
)

func TestEachLanguageHasEachSpelling(t *testing.T) {
	for _, language := range []string{"go", "node", "python", "java", "", "cobol"} {
		s := SpellingOf(language)
		for field, value := range reflect.ValueOf(*s).Fields() {
			if value.IsZero() {
				t.Errorf("%q lacks %s", language, field.Name)
			}
		}
		if text := s.FormerStep("charge", "collect"); !strings.Contains(text, `"charge"`) || !strings.Contains(text, `"collect"`) {
			t.Errorf("%q declares a former name with %s", language, text)
		}
	}
}
