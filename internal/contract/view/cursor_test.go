package view

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

type twoShards struct{ engine.Session }

func (twoShards) Shards() []engine.Session { return make([]engine.Session, 2) }

func FuzzCursor(f *testing.F) {
	for _, text := range []string{"17.0", "17.0_0.1", "0.0", "1.4294967296", "_", "-1.1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range []engine.Session{nil, twoShards{}} {
			c, err := ParseCursor(text, s)
			if errors.Is(err, engine.ErrBadPayload) || text == "" {
				continue
			}
			if again, err := ParseCursor(cursorText(c), s); again != c || err != nil || (c.Shards == "") != (s == nil) {
				t.Errorf("%q is %v, and then %v, %v", text, c, again, err)
			}
		}
	})
}

func TestGoalIsReachedInEachShard(t *testing.T) {
	for cursor, want := range map[string]bool{"10.1_7.0": true, "9.5_0.1": true, "10.2_1.0": false, "1.0_8.0": false, "1.0": false, "": false} {
		if HasReached(cursor, "10.1_7.0") != want {
			t.Errorf("%q: want %v", cursor, want)
		}
	}
}
