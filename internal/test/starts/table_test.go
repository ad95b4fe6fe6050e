package starts

import (
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestStartsEmbedded(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		playTable(newSite(w, func(open opener) func() { return w.Component(open).Drain }))
	})
}

// playTable leads all kinds through each event, in the course of a release and its roll-back.
func playTable(s *site) {
	s.deploy("v1")
	s.startAll("v1", "label")
	s.wantBooked("label", func(id string) string { return id })

	s.placeAgain()
	s.awaitInMethod()
	s.repeatWithEmptyField()
	s.startWithOtherInput()

	s.startAll("v1", "refusal")
	s.wantRuns("refusal", pawl.StatusFailed, "declined")
	s.wantFailedFirings("refusal")

	s.fillLimit("limit")
	s.startAll("v1", "limit")
	s.freeLimit("limit")
	s.wantCharged("limit", "USD")

	s.startAll("v1", "bug")
	s.wantRuns("bug", pawl.StatusParked, "a bug")
	s.deploy("v3")
	s.startAll("v3", "early field", "Currency", "JPY")
	s.wantRuns("early field", pawl.StatusParked, "Currency")
	s.fillLimit("renamed field")
	s.startAll("v1", "renamed field", "Exclude", "tax")
	stopV2 := s.deploy("v2")
	s.wantCharged("bug", "USD")
	s.wantCharged("early field", "JPY")

	s.use("v2")
	s.freeLimit("renamed field")
	s.wantCharged("renamed field", "USD tax")

	s.fillLimit("new field")
	s.startAll("v2", "new field", "Currency", "JPY")
	s.fillLimit("roll-back")
	s.startAll("v2", "roll-back", "Currency", "JPY")
	s.wantRuns("new field", pawl.StatusQueued, "fees")
	s.wantRuns("roll-back", pawl.StatusQueued, "fees")
	s.use("v1")
	s.freeLimit("new field")
	s.wantCharged("new field", "JPY")

	stopV2()
	s.freeLimit("roll-back")
	s.wantRuns("roll-back", pawl.StatusParked, "Currency")
	s.deploy("v2")
	s.wantCharged("roll-back", "JPY")
}
