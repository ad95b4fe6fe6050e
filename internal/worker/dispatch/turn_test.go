package dispatch

import (
	"testing"
	"testing/synctest"
	"time"
)

// A caller that pauses between its calls keeps its processor.
func TestOnlyHurriedCallersYield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var in inlineCallers
		in.hurried()
		for pause, want := range map[time.Duration]bool{5 * time.Microsecond: true, time.Millisecond: false} {
			<-time.After(turnAlone * pause)
			if got := in.hurried(); got != want {
				t.Errorf("a call every %v: hurried is %v", pause, got)
			}
		}
	})
}
