package explore

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// parkedAtEnd is life.parked at the end of the scenario. It also waits for the reports of dropped starts, which come after engine.TimeToAsk.
// The application does not run meanwhile, so nothing else of that time counts.
func (w *world) parkedAtEnd(answerLost bool) error {
	if err := w.life.parked(answerLost); err != nil || len(w.hello.Types) == 0 {
		return err
	}
	time.Sleep(engine.TimeToAsk + time.Second)
	for in, err := range w.life.client.Session().Operator().Invocations(w.life.ctx, engine.Query{Status: engine.StatusParked}) {
		if err != nil {
			return err
		}
		if o := in.Outcome; o != nil && o.Failure != nil && o.Failure.Code == engine.CodeDroppedStart {
			return needsOperator(&in)
		}
	}
	return nil
}
