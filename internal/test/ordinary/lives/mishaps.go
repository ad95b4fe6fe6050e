package lives

// The kinds of life in which something goes wrong in a run. These steps are in no branch, since the effect of another
// branch can make a refusal final.

// bugAhead has a bug in code that the run reaches next.
func (m *maker) bugAhead() { m.insert(&m.behind.block, nest(Bug, "", nothing).in(mistaken, nothing)) }

// bugBehind has a bug in code that the run has passed. In every second program a handler gives the order up.
func (m *maker) bugBehind() {
	m.insert(&m.before.block, nest(Bug, "", pick(m, nothing, m.act(GiveUp, "order"))).in(mistaken, nothing))
}

func (m *maker) boot() piece { return m.act(Boot, m.thing("engine")) }

func (m *maker) retryAction() { m.insert(&m.behind.block, nest(Retrying, "", m.boot())) }

func (m *maker) retryChild() {
	m.insert(&m.behind.block, nest(Retrying, "", m.child(m.effect(), m.effect(), m.boot())))
}

func (m *maker) retryCall() {
	checkout := m.about(nest(Checkout, ""), Debit, m.thing("cart")).with(func(s *Step) { s.Booked = true })
	m.insert(&m.behind.block, nest(Retrying, "", checkout.with(m.declareKept)))
}

// redo has a shipment that fails the run. In a loop that is the shipment of the second round.
func (m *maker) redo() {
	parcel := m.thing("parcel")
	accepted, refused := m.act(Ship, parcel), m.act(Ship, parcel+bulky)
	m.RedoFrom, m.Hasty = "ship", m.toss()
	if m.shape == loop { // without a DropUndos, the bare name stands for the first round
		m.RedoFrom = "ship#2"
	}
	m.insert(&m.behind.block, func(at place) []Step {
		if m.shape == line || at.round == 1 {
			return refused.named("ship")(at)
		}
		return accepted.named("ship")(at)
	})
}

func (m *maker) cancelAdded() {
	m.add()
	m.CancelUnder = 1
}

func (m *maker) cancelParked() {
	m.bugAhead()
	m.CancelUnder, m.CancelLate = 1, true
}

func (m *maker) cancelRetrying() {
	m.retryAction()
	m.CancelUnder, m.CancelLate, m.AttendedFrom = 1, true, 2
}

// tearDown cancels a run that has a network and a server in it. The server may be that of an open child.
func (m *maker) tearDown() {
	name := m.thing("server")
	server := join(m.act(Create, name), m.act(SetUp, name))
	if m.toss() {
		server = m.child(server, nest(Wait, "never"))
	}
	m.further.block = append(m.further.block, m.act(Create, name+network), server)
	m.CancelUnder = Releases - 1
}
