package remote_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

func TestAReaderAndAPreviewOutlastTheirServer(t *testing.T) {
	for _, ending := range endings {
		t.Run(ending, func(t *testing.T) { perform(t, ending, followOverARestart) })
	}
}

func followOverARestart(s *stage) {
	s.On("A.reply", func(c *enginetest.Scene) dispatch.Result {
		a, err := c.Inv().BeginAction(c.Inv(), "reply", nil)
		if err != nil {
			return enginetest.Failed(err.Error())
		}
		defer a.Close()
		for _, text := range []string{"a", "b", "c"} {
			a.Preview(0, "log", text)
			c.Pass(text)
		}
		if err := a.End(&engine.Outcome{}); err != nil {
			return enginetest.Failed(err.Error())
		}
		c.Append("abc")
		return enginetest.Value("")
	})
	s.Node()
	f, err := new(live.Hub).Follow(s.client.Worker, actorA, "log", "")
	if err != nil {
		s.Fatal(err)
	}
	defer f.Close()
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	defer cancel()
	var entries, shown string
	until := func(want string) {
		for entries+"|"+shown != want {
			updates, err := f.Next(ctx)
			if err != nil {
				s.Fatalf("the reader has %s|%s, not %s: %v", entries, shown, want, err)
			}
			for _, u := range updates {
				if entries, shown = entries+string(u.Value), shown+u.Text; u.Kind == live.Reset {
					s.is(fmt.Sprint(u.Reason), map[bool]string{true: "resumed", false: "ended"}[entries == ""])
					shown = ""
				}
			}
		}
	}
	p := s.client.Start("A/a", "reply", "")
	until("|a")
	s.deafen()
	s.Open("a")
	s.Hear("at b")
	s.restart()
	until("|ab")
	s.Open("b")
	until("|abc")
	s.Open("c")
	until("abc|")
	s.is(s.Wait(p), "")
}
