package v1

import (
	"net/http"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var (
	quoteKey   = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
	unquoteKey = strings.NewReplacer(`\\`, `\`, `\"`, `"`)
)

// QuoteKey writes an idempotency key for its header, as a quoted string: HTTP would drop
// the spaces around a bare one.
func QuoteKey(key string) string { return `"` + quoteKey.Replace(key) + `"` }

// keyOf reads the idempotency key, bare or as a quoted string; empty: there is none. An empty
// one is refused, since it is mostly that of a variable that was never set.
func keyOf(r *http.Request) (string, error) {
	sent := r.Header.Values(HeaderKey)
	if sent == nil {
		return "", nil
	}
	key := sent[0]
	if len(key) >= 2 && key[0] == '"' && key[len(key)-1] == '"' {
		key = unquoteKey.Replace(key[1 : len(key)-1])
	}
	switch {
	case len(sent) > 1:
		return "", problem(CodeBadRequest, "%s: there are %d, want one", HeaderKey, len(sent))
	case key == "":
		return "", problem(CodeBadRequest, "%s: the key is empty; leave the header out if there is none", HeaderKey)
	}
	return key, engine.CheckName("key", key, engine.KeyLimit)
}

// CheckHeader refuses a header that HTTP cannot carry, before anything is sent.
func CheckHeader(h http.Header) error {
	for name, values := range h {
		for _, v := range values {
			if i := strings.IndexFunc(v, func(c rune) bool { return c < ' ' && c != '\t' || c == 0x7f }); i >= 0 {
				return problem(CodeBadRequest, "%s: it has a line break or another control character, %q, which HTTP cannot carry; nothing was sent", name, v[i])
			}
		}
	}
	return nil
}
