package wire

import "github.com/pawl-go/pawl/internal/contract/engine"

// The fields of the messages on the path of a call. A new field gets the next number at the end of its
// function; TestEveryFieldCrosses finds one that was forgotten.

func (m *Call) fields(c *coder) {
	number(c, 1, &m.N)
	number(c, 2, &m.Op)
	nested(c, 3, &m.By, attempt)
	nested(c, 4, &m.Under, attempt)
	optional(c, 5, &m.Effects, effects)
	optional(c, 6, &m.Outcome, outcome)
	rare(c, 7, &m.Failure)
	repeated(c, 8, &m.Writes, write)
	nested(c, 9, &m.ID, id)
	nested(c, 10, &m.Actor, actor)
	nested(c, 11, &m.Key, key)
	c.text(12, &m.From)
	number(c, 13, &m.Limit)
	optional(c, 14, &m.Request, request)
	rare(c, 15, &m.Query)
	c.text(16, (*string)(&m.Reason))
	c.flag(17, &m.Force)
	rare(c, 18, &m.Error)
	number(c, 19, &m.At)
	rare(c, 20, &m.Events)
	number(c, 21, &m.Wait)
	number(c, 22, &m.Ran)
	rare(c, 23, &m.Question)
	number(c, 24, &m.Settled)
	number(c, 25, &m.Token)
	rare(c, 26, &m.Asks)
	rare(c, 27, &m.Inquiry)
	c.text(28, &m.Person)
	optional(c, 29, &m.Permit, permit)
	c.text(30, &m.Name)
	nested(c, 31, &m.Override, override)
	c.flag(32, &m.On)
	rare(c, 34, &m.Search)
	optional(c, 35, &m.Preview, preview)
	optional(c, 36, &m.Seen, seen)
	c.flag(40, &m.KeepsRefusals)
	c.flag(41, &m.NamedWait)
	c.flag(42, &m.CleansUp)
	repeated(c, 43, &m.Unseen, id)
	rare(c, 45, &m.Condition)
	repeated(c, 46, &m.Actors, actor)
	rareList(c, 50, &m.Clears)
	rareList(c, 110, &m.More)
	c.bytes(111, &m.Chunks)
	c.bytes(112, &m.Frame)
	repeated(c, 113, &m.Frames, resultFrame)
}

func resultFrame(c *coder, m *ResultFrame) {
	number(c, 1, &m.Index)
	c.bytes(2, &m.Frame)
}

func (m *Reply) fields(c *coder) {
	number(c, 1, &m.N)
	rare(c, 2, &m.Error)
	number(c, 3, &m.At)
	repeated(c, 5, &m.Fields, field)
	c.bytes(6, &m.Value)
	c.flag(7, &m.OK)
	rareList(c, 8, &m.Reminders)
	optional(c, 9, &m.Outcome, outcome)
	rareList(c, 11, &m.Infos)
	repeated(c, 12, &m.Actors, actor)
	rareList(c, 13, &m.Types)
	rare(c, 14, &m.Stats)
	rareList(c, 15, &m.Events)
	rareList(c, 16, &m.Maps)
	rareList(c, 17, &m.Asks)
	rare(c, 24, &m.Hits)
	optional(c, 25, &m.Present, present)
	repeated(c, 26, &m.IDs, id)
	number(c, 56, &m.Started)
	c.flag(60, &m.Continues)
	c.flag(61, &m.GoesOn)
	number(c, 80, &m.FoundToken)
}

func (m *Event) fields(c *coder) {
	number(c, 1, &m.Op)
	number(c, 2, &m.N)
	optional(c, 3, &m.Delivery, delivery)
	optional(c, 4, &m.Response, response)
	optional(c, 5, &m.Request, request)
	optional(c, 6, &m.Outcome, outcome)
	nested(c, 7, &m.Actor, actor)
	c.flag(8, &m.On)
	c.text(9, &m.What)
	rareList(c, 10, &m.Joined)
	rareList(c, 11, &m.Ended)
	rare(c, 12, &m.Question)
	number(c, 13, &m.Grant)
	repeated(c, 14, &m.Waits, id)
}

func id(c *coder, m *engine.ID) {
	number(c, 1, &m.Hi)
	number(c, 2, &m.Lo)
}

func attempt(c *coder, m *engine.Attempt) {
	nested(c, 1, &m.ID, id)
	number(c, 2, &m.Step)
	number(c, 3, &m.N)
}

func actor(c *coder, m *engine.Actor) {
	c.text(1, &m.Type)
	c.text(2, &m.ID)
}

func key(c *coder, m *engine.Key) {
	c.text(1, &m.Field)
	c.text(2, &m.Entry)
	c.flag(3, &m.InMap)
}

func field(c *coder, m *engine.Field) {
	nested(c, 1, &m.Key, key)
	c.bytes(2, &m.Value)
}

func write(c *coder, m *engine.Write) {
	number(c, 1, &m.Op)
	nested(c, 2, &m.Key, key)
	c.bytes(3, &m.Value)
}

// frame leaves out the callers: request lists them.
func frame(c *coder, m *engine.Frame) {
	nested(c, 1, &m.ID, id)
	nested(c, 2, &m.Actor, actor)
	number(c, 3, &m.Depth)
}

func request(c *coder, m *engine.Request) {
	nested(c, 1, &m.Frame, frame)
	for f, n := &m.Frame, 0; optional(c, 2, &f.Caller, frame); f, n = f.Caller, n+1 {
		if n == maxDepth {
			c.fail(errTooMany)
			return
		}
	}
	number(c, 3, &m.Step)
	number(c, 4, &m.Kind)
	c.text(5, &m.Method)
	c.bytes(6, &m.Payload)
	c.flag(7, &m.Once)
	c.flag(8, &m.Keyed)
	c.flag(9, &m.InPlace)
	nested(c, 10, &m.Waiter, id)
	c.time(11, &m.NotBefore)
	c.flag(12, &m.Relative)
	c.time(13, &m.Created)
	c.text(14, (*string)(&m.Labels))
	rare(c, 15, &m.Undo)
	rare(c, 16, &m.After)
	c.flag(17, &m.Tracked)
	c.text(18, &m.Reminder)
	number(c, 19, &m.Generation)
	number(c, 20, &m.Within)
	optional(c, 21, &m.Delegation, delegation)
	c.flag(30, &m.Fresh)
	c.flag(31, &m.Tentative)
	number(c, 32, &m.KeyScope)
	c.flag(33, &m.CleansUp)
	c.flag(34, &m.Repeats)
	c.flag(41, &m.Shielded)
	c.text(50, &m.Release)
	number(c, 55, &m.Overlap)
	number(c, 56, &m.StartToken)
	optional(c, 80, &m.Starter, starter)
	c.flag(81, &m.Unnamed)
	c.flag(82, &m.Lasts)
	number(c, 83, &m.Arrival)
	c.flag(92, &m.BriefKey)
	number(c, 84, &m.Input)
	number(c, 93, &m.Reached)
}

func starter(c *coder, m *engine.Starter) {
	nested(c, 1, &m.Invocation, id)
	number(c, 2, &m.Step)
	c.text(3, &m.Type)
	c.text(4, &m.Group)
}

func delegation(c *coder, m *engine.Delegation) {
	nested(c, 1, &m.For, id)
	nested(c, 2, &m.Join, id)
	c.text(3, &m.Name)
	number(c, 4, &m.Index)
	c.flag(5, &m.Any)
	rare(c, 6, &m.Undo)
	repeated(c, 7, &m.Above, id)
	c.time(8, &m.Deadline)
	c.flag(9, &m.OfRun)
}

// effects leaves out Began, which is a time of the sender's clock: see Call.Ran. Started and FoundToken come back in the Reply.
func effects(c *coder, m *engine.Effects) {
	repeated(c, 1, &m.Writes, write)
	rareList(c, 2, &m.Reminders)
	repeated(c, 3, &m.Requests, func(c *coder, r **engine.Request) { optional(c, 1, r, request) })
	c.flag(4, &m.Awaited)
	c.progress(5, &m.Progress)
	c.text(6, &m.Person)
	repeated(c, 7, &m.Stops, stop)
	repeated(c, 8, &m.Offers, offer)
	c.flag(9, &m.Announces)
	repeated(c, 10, &m.Unreached, id)
	repeated(c, 12, &m.Unwanted, id)
	number(c, 13, &m.Residue)
	c.flag(14, &m.Commits)
	rare(c, 15, &m.Activated)
	c.flag(20, &m.HasChanges)
}

func offer(c *coder, m *engine.Offer) {
	nested(c, 1, &m.Actor, actor)
	c.text(2, &m.Name)
	c.text(3, &m.Key)
	c.bytes(4, &m.Value)
	c.time(5, &m.Made)
	c.time(6, &m.Expires)
	c.flag(7, &m.UnlessEnded)
	number(c, 8, &m.Kind)
	nested(c, 9, &m.Question, id)
	optional(c, 10, &m.NextRun, nextRun)
	nested(c, 11, &m.Sender, id)
}

func nextRun(c *coder, m *engine.NextRun) {
	c.bytes(1, &m.Input)
	c.text(2, (*string)(&m.Labels))
	c.time(3, &m.NotBefore)
	number(c, 4, &m.Within)
	c.text(5, &m.Release)
	optional(c, 6, &m.Starter, starter)
}

func stop(c *coder, m *engine.Stop) {
	nested(c, 1, &m.ID, id)
	c.text(2, &m.Reason)
}

func mark(c *coder, m *engine.Mark) {
	c.text(1, &m.Reason)
	c.flag(2, &m.Early)
}

func outcome(c *coder, m *engine.Outcome) {
	c.bytes(1, &m.Value)
	rare(c, 2, &m.Failure)
	optional(c, 3, &m.Tail, request)
}

func delivery(c *coder, m *engine.Delivery) {
	optional(c, 1, &m.Request, request)
	number(c, 2, &m.At)
	number(c, 3, &m.Attempts)
	number(c, 4, &m.Lost)
	repeated(c, 5, &m.Await, id)
	rareList(c, 6, &m.Made)
	number(c, 7, &m.Token)
	c.flag(8, &m.Paused)
	c.flag(9, &m.Undos)
	c.flag(10, &m.Cut)
	optional(c, 11, &m.Mark, mark)
	number(c, 12, &m.Rests)
	number(c, 13, &m.Wait)
	number(c, 14, &m.Failures)
	number(c, 15, &m.NamedWaits)
	c.flag(16, &m.Retrying)
	number(c, 17, &m.Within)
	c.flag(18, &m.Resting)
	c.flag(19, &m.Placed)
	optional(c, 20, &m.State, state)
	rareList(c, 50, &m.UndoDigests)
	c.flag(51, &m.FromNewer)
	c.flag(53, &m.Crowded)
	rareList(c, 54, &m.NewerReleases)
	c.flag(80, &m.FromOther)
	c.flag(85, &m.RecordsBegin)
	c.flag(86, &m.Moves)
	c.flag(87, &m.WasHeld)
	c.flag(88, &m.OutlastsCancel)
	c.flag(89, &m.IsHandedOver)
	c.flag(90, &m.HasNewerHost)
	rareList(c, 91, (*[]engine.LostTime)(&m.LostTimes))
}

func state(c *coder, m *engine.State) { repeated(c, 1, &m.Fields, field) }

func response(c *coder, m *engine.Response) {
	nested(c, 1, &m.ID, id)
	optional(c, 2, &m.Outcome, outcome)
	number(c, 3, &m.At)
	c.time(4, &m.When)
	c.flag(5, &m.LeavesEffect)
	number(c, 7, &m.StartToken)
	number(c, 8, &m.Input)
	number(c, 9, &m.Residue)
	c.flag(10, &m.ForClients)
}

func permit(c *coder, m *engine.Permit) {
	c.text(1, &m.Limit.Name)
	number(c, 2, &m.Limit.AtOnce)
	number(c, 3, &m.Limit.Rate)
	number(c, 4, &m.Limit.Per)
	c.text(5, &m.Limit.Share)
	number(c, 6, &m.Limit.Each)
	nested(c, 7, &m.For, id)
	c.text(8, &m.Share)
	number(c, 9, &m.Priority)
	c.flag(10, &m.Held)
	number(c, 11, &m.Limit.RateEach)
	number(c, 12, &m.Cost)
	rare(c, 13, &m.With)
	optional(c, 14, &m.Crowd, crowd)
	c.flag(15, &m.Elsewhere)
}

func crowd(c *coder, m *engine.Crowd) {
	number(c, 1, &m.Waiting)
	repeated(c, 2, &m.First, id)
	c.text(3, &m.Type)
	c.text(4, &m.Method)
}

func override(c *coder, m *engine.Override) {
	number(c, 1, &m.AtOnce)
	number(c, 2, &m.Rate)
	number(c, 3, &m.Per)
	number(c, 4, &m.Each)
	c.flag(5, &m.Paused)
}
