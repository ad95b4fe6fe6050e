package keys

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestKeysKeepTheOrder(t *testing.T) {
	part := rapid.StringOf(rapid.RuneFrom([]rune{0, 1, 'a', 'b', 0xff}))
	rapid.Check(t, func(t *rapid.T) {
		x, y := part.Draw(t, "x"), part.Draw(t, "y")
		xk, yk := AppendPart(nil, x), AppendPart(nil, y)
		if strings.Compare(x, y) != bytes.Compare(xk, yk) {
			t.Fatalf("%q and %q are in another order as keys", x, y)
		}
		if s, rest, ok := CutPart(append(xk, yk...)); !ok || s != x || !bytes.Equal(rest, yk) {
			t.Fatalf("cut %q %q %v", s, rest, ok)
		}
		k := engine.Key{Field: x, Entry: y, InMap: true}
		if got, ok := CutField(AppendField(nil, &k)); !ok || got != k {
			t.Fatalf("%+v became %+v", k, got)
		}
		k = engine.Key{Field: x}
		if got, ok := CutField(AppendField(nil, &k)); !ok || got != k {
			t.Fatalf("%+v became %+v", k, got)
		}
	})
}
