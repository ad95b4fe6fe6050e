package board

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestPreviewsAreBoundedAndEndWithTheirSession(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, shower, id := &Board{bytes: engine.PreviewsLimit - 3}, make(chan struct{}), engine.Actor{Type: "A", ID: "a"}
		shows := func(text, want string) {
			t.Helper()
			b.Show(shower, &engine.Preview{Actor: id, Log: "log", Data: []byte(text)})
			if p, err := b.Wait(t.Context(), nil, &engine.Seen{Actor: id, Log: "log"}); err != nil || string(p.Data) != want {
				t.Errorf("after %q it shows %q, %v", text, p.Data, err)
			}
		}
		shows("ab", "ab")
		shows("cd", "ab"+engine.PreviewCut)
		time.Sleep(2 * linger)
		shows("e", "ab"+engine.PreviewCut)
		close(shower)
		synctest.Wait()
		shows("zombie", "")
		time.Sleep(2 * linger)
		if b.size.Load() != 0 || b.bytes != engine.PreviewsLimit-3 {
			t.Errorf("%d actors and %d bytes stay", b.size.Load(), b.bytes)
		}
	})
}
