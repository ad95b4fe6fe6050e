//go:build packages

package console_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"strings"
	"testing"
)

func TestInvisibleCharactersAreShownAsEscapes(t *testing.T) {
	const id, shown = "post\u202e1\u200b", `post\u202e1\u200b`
	s := impatientShop(t)
	s.do("POST", "workflows/announce/"+url.PathEscape(id), "1")
	s.until("problems", `"parked":1`)
	p := s.open("runs")
	for _, screen := range []string{"runs", "invocations", "problems", "runs/announce/" + url.PathEscape(id)} {
		p.Go(s.url + "/ui/" + screen)
		p.Wait(`document.querySelector('main')?.textContent.includes('post')`)
		var page string
		p.Eval(`[document.title, document.body.textContent, ...[...document.querySelectorAll('[title]')].map(e => e.title)].join()`, &page)
		if strings.ContainsAny(page, "\u202e\u200b") || !strings.Contains(page, shown) {
			t.Errorf("the screen %s shows %+q", screen, page)
		}
	}
	p.Go(s.url + "/ui/runs")
	p.Click("main a", "post") // the link has the id itself
	p.Shows("main", "parked")

	text, err := os.ReadFile("../../../sys/human/testdata/visible.json")
	s.must(err)
	var cases map[string]string
	s.must(json.Unmarshal(text, &cases))
	p.Eval(fmt.Sprintf(`void import('/ui/visible.js').then(m => window.shown = Object.fromEntries(Object.keys(%s).map(text => [text, m.visible(text)])))`, text), nil)
	p.Wait("window.shown")
	var got map[string]string
	if p.Eval("window.shown", &got); !maps.Equal(got, cases) {
		t.Errorf("the console shows %+q, and the command line %+q", got, cases)
	}
}
