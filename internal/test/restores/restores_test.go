package restores

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

var happened = &engine.Outcome{Value: []byte(`""`)}

// loseAnHour restores a backup that is an hour old. The run gets its approval in the original, and again after the restore.
func (s *shop) loseAnHour(isApproved bool) {
	restore := s.backUp()
	if isApproved {
		s.approve("a")
	}
	s.pass(time.Hour)
	if restore(false); isApproved {
		s.approve("a")
	}
}

func TestAnActionAtMostOnceIsNotRepeatedAfterARestore(t *testing.T) {
	for script, isApproved := range map[string]bool{
		"sleep:10m mail": false, "sleep:10m sleep:20m sleep:20m mail": false, "approval mail": true, "approval sleep:50m mail": true, "race:3h mail": true,
		"sleep:10m child mail": false, "sleep:10m start mail": false, "sleep:10m call mail": false, "sleep:10m tell:10m mail": false,
		"sleep:10m tail mail": false, "tail sleep:10m mail": false, "child sleep:10m mail": false, "tell:10m mail": false,
		"sleep:10m child sleep:10m call mail": false, "book sleep:10m fail": false, "sleep:10m child book fail": false,
		"beside sleep:61m | approval sleep:30m mail": true, "beside sleep:61m | sleep:10m sleep:30m mail": false,
	} {
		play(t, script, func(s *shop) {
			s.begin("a", script)
			s.loseAnHour(isApproved)
			s.pass(4 * time.Hour)
			s.want(1, "mail")
			s.settle(happened)
			s.want(0, "mail")
		})
	}
}

func TestATimerThatWinsARaceProvesNothing(t *testing.T) {
	play(t, "the approval is lost", func(s *shop) {
		s.begin("a", "race:3h mail")
		restore := s.backUp()
		s.approve("a")
		s.pass(time.Hour)
		restore(false)
		s.pass(day)
		s.want(1, "mail")
	})
}

func TestAnActionThatCannotHaveBegunDoesNotStop(t *testing.T) {
	for _, script := range []string{
		"sleep:2h mail", "sleep:10m sleep:40m sleep:40m mail", "sleep:2h child mail", "sleep:2h tail mail", "sleep:2h call mail", "tell:2h mail",
		"sleep:10m tell:2h mail", "sleep:10m child sleep:2h mail", "sleep:30m sleep:20m tail sleep:20m mail", "book sleep:2h fail", "sleep:2h sleep:48h mail",
		"beside sleep:2h mail | sleep:3h",
	} {
		play(t, script, func(s *shop) {
			s.begin("a", script)
			s.loseAnHour(false)
			s.pass(3 * day)
			s.want(0, "mail")
		})
	}
	play(t, "new work", func(s *shop) {
		s.loseAnHour(false)
		s.begin("a", "mail sleep:48h charge child call mail:again")
		s.pass(3 * day)
		s.want(0, "mail", "charge", "mail:again")
	})
	play(t, "a move", func(s *shop) {
		s.begin("a", "approval mail charge")
		s.backUp()(true)
		s.pass(3 * day)
		s.approve("a")
		s.want(0, "mail", "charge")
	})
}

func TestOnlyTheFiringsOfTheLostTimeStop(t *testing.T) {
	for name, schedule := range map[string]func(*shop, pawl.When) error{
		"run": func(s *shop, w pawl.When) error {
			return pawl.Schedule(s.client(), order.Ref("a"), "news", order.Run, "mail", w)
		},
		"method": func(s *shop, w pawl.When) error {
			return pawl.Schedule(s.client(), pawl.Actor[*clerk]("desk"), "news", (*clerk).Follow, "mail", w)
		},
	} {
		play(t, name, func(s *shop) {
			s.must(schedule(s, pawl.Every(50*time.Minute)))
			s.loseAnHour(false)
			s.want(1, "mail")
			s.settle(happened)
			s.pass(50 * time.Minute)
			s.want(0, "mail", "mail")
		})
	}
}

func TestASettlementSaysHowFarTheOriginalHasCome(t *testing.T) {
	play(t, "the rest of the run is new", func(s *shop) {
		s.begin("a", "sleep:10m mail:1 approval mail:2 mail:3 sleep:1m child mail:4")
		s.loseAnHour(false)
		s.settle(happened)
		s.approve("a")
		s.want(1, "mail:1")
		s.settle(nil)
		s.pass(time.Hour)
		s.want(0, "mail:1", "mail:2", "mail:3", "mail:4")
	})
	play(t, "the rest of the method is new", func(s *shop) {
		s.begin("a", "approval call mail:1 mail:2")
		s.loseAnHour(false)
		s.approve("a")
		s.settle(nil)
		s.want(0, "mail:1", "mail:2")
	})
	play(t, "an action that has happened keeps its undo", func(s *shop) {
		s.begin("a", "sleep:10m post sleep:2h fail")
		s.loseAnHour(false)
		s.settle(happened)
		s.pass(day)
		s.want(0, "post", "charge:back")
	})
}

func TestAKeyIsAsOldAsTheBackup(t *testing.T) {
	play(t, "the bank remembers it", func(s *shop) {
		s.begin("a", "approval charge")
		s.pass(3 * day)
		s.loseAnHour(true)
		s.want(0, "charge")
	})
	for _, script := range []string{"sleep:10m charge", "sleep:10m child charge", "sleep:10m call charge"} {
		play(t, script, func(s *shop) {
			s.begin("a", script)
			restore := s.backUp()
			s.pass(2 * day)
			restore(false)
			s.want(1, "charge")
			s.settle(happened)
			s.want(0, "charge")
		})
	}
	play(t, "a timer shows that it is younger", func(s *shop) {
		s.begin("a", "sleep:47h charge")
		restore := s.backUp()
		s.pass(2 * day)
		restore(false)
		s.want(0, "charge")
	})
	play(t, "it has not happened", func(s *shop) {
		s.begin("a", "approval charge:1 charge:2")
		s.loseAnHour(false)
		s.pass(2 * day)
		s.approve("a")
		s.settle(nil)
		s.want(0, "charge:1", "charge:2")
	})
}

func TestTheLostTimeOutlastsAMove(t *testing.T) {
	play(t, "approval", func(s *shop) {
		s.begin("a", "approval mail")
		restore := s.backUp()
		s.approve("a")
		restore(false)
		s.backUp()(true)
		s.approve("a")
		s.want(1, "mail")
	})
}
