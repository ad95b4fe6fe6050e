package main

import (
	"time"

	"github.com/pawl-go/pawl"
)

// patrols are the schedules of the golden data that do not overlap, with the number of firings that wait behind the open run.
var patrols = map[string]struct {
	overlap pawl.Overlap
	queued  int
}{"skip": {pawl.OverlapSkip, 0}, "wait": {pawl.OverlapWait, 1}}

func (f *tankers) firings(id string, status pawl.Status, fits func(int) bool) []string {
	f.t.Helper()
	return f.listed(patrol, id+"@", pawl.Query{Status: status}, fits)
}

// pauseAfterSkip pauses a schedule when it has skipped more than so many firings. It returns the open run, and then the waiting firing.
func (f *tankers) pauseAfterSkip(id string, skipped, queued int) []string {
	f.firings(id, "canceled", moreThan(skipped))
	succeeds(f.t, f.Admin().PauseSchedule(f.ctx, string(patrol), id, "round"))
	return append(f.firings(id, "waiting", exactly(1)), f.firings(id, "queued", exactly(queued))...)
}

// leavePatrols leaves each schedule paused, with an open run and skipped firings.
func (f *tankers) leavePatrols(group string) {
	for name, p := range patrols {
		id := group + ":" + name
		succeeds(f.t, pawl.Schedule(f.ctx, patrol.Ref(id), "round", patrol.Run, "", pawl.Every(100*time.Millisecond).Overlap(p.overlap)))
		f.do(patrol, group, f.pauseAfterSkip(id, 0, p.queued)[0], "news?")
	}
}

// finishPatrols checks that the open run of each schedule still has its place, and ends the runs. It returns the effects that are due to that.
func (f *tankers) finishPatrols(group string) (effects []string) {
	for name, p := range patrols {
		id := group + ":" + name
		skipped := len(f.firings(id, "canceled", moreThan(0)))
		succeeds(f.t, f.Admin().UnpauseSchedule(f.ctx, string(patrol), id, "round"))
		for i, run := range f.pauseAfterSkip(id, skipped, p.queued) {
			f.do(patrol, group, run, "news")
			f.do(patrol, group, run, "done")
			if i > 0 {
				effects = append(effects, run+" fare*")
			}
		}
	}
	return effects
}
