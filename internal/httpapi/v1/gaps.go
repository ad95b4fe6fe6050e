package v1

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/pawl-go/pawl/engine"
)

// withGaps lets a GET with HeaderPartial leave out the shards that do not answer.
func withGaps(w http.ResponseWriter, r *http.Request) *http.Request {
	if r.Method != http.MethodGet || r.Header.Get(HeaderPartial) != "true" {
		return r
	}
	return r.WithContext(namingGaps(r.Context(), w))
}

// namingGaps returns a context whose gaps are named in HeaderMissingShards.
func namingGaps(ctx context.Context, w http.ResponseWriter) context.Context {
	return engine.WithGaps(ctx, func(shards []int) {
		w.Header().Set(HeaderMissingShards, strings.ReplaceAll(strings.Trim(fmt.Sprint(shards), "[]"), " ", ", "))
	})
}
