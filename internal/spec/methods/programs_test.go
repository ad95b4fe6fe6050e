package methods

// The words in which the programs are written.

func on(a actor, name string, code ...op) *method { return &method{a, name, code} }

func do(kind opKind) op { return op{kind: kind} }

func calls(m *method) op { return op{kind: call, to: m} }

func reads(m *method) op { return op{kind: call, to: m, setsX: true} }

func handsTo(m *method) op { return op{kind: tail, to: m} }

func (o op) of(amount int8) op { o.amount = amount; return o }

func (o op) named() op { o.isNamed = true; return o }

func (o op) withUndo() op { o.hasUndo = true; return o }

func (o op) asClosure() op { o.hidesInput = true; return o }

func (o op) orElse(r reaction) op { o.onError = r; return o }

// The methods that several programs call.
var (
	add      = on(bob, "Add", do(credit))
	reserve  = on(shop, "Reserve", do(credit))
	price    = on(shop, "Price", do(quote))
	job      = on(shop, "Status", do(status))
	tally    = on(bob, "Count", do(count))
	address  = on(alice, "Address")
	deposit  = on(bob, "Deposit", do(screen), do(credit))
	withdraw = on(alice, "Withdraw", do(debit))
	work     = on(bob, "Work", do(screen))
	// spend is the second request, which must not get what the first one has paid.
	spend = on(alice, "Spend", do(need), do(wire), do(debit))
)

// calm has the bad luck that must stop no method, and rough all kinds.
var (
	calm  = budget{crashes: 2, cancels: 1}
	rough = budget{crashes: 1, cancels: 1, refusals: 1, silences: 1, flukes: 1}
)

func (b budget) withRefusal() budget { b.refusals = 1; return b }

func (b budget) withFluke() budget { b.flukes = 1; return b }

func (b budget) withSilence() budget { b.silences = 1; return b }

// wallet returns a program in which a method of Alice checks her balance and runs some code, with a second request behind it.
func wallet(b budget, code ...op) *Program {
	return &Program{requests: [requests]*method{on(alice, "Pay", append([]op{do(need)}, code...)...), spend}, budget: b}
}

// alone is wallet without the second request.
func alone(b budget, code ...op) *Program {
	p := wallet(b, code...)
	p.requests[1] = nil
	return p
}

func (p *Program) withSecond(m *method) *Program { p.requests[1] = m; return p }

func (p *Program) right() *Program { p.neverStops = true; return p }

// rounds returns a loop of tail calls, in which Alice pays Bob in parts.
func rounds(part int8) *Program {
	pay := on(alice, "Pay", do(while).of(part), do(screen), do(debit).of(part))
	pay.code = append(pay.code, handsTo(on(bob, "Deposit", do(screen), do(credit), handsTo(pay))).of(part))
	return &Program{requests: [requests]*method{pay}, budget: calm}
}

// endless returns a loop of tail calls that only a cancel ends.
func endless() *Program {
	ping := on(alice, "Ping", do(screen), do(mail))
	ping.code = append(ping.code, handsTo(on(bob, "Pong", do(screen), handsTo(ping))))
	return &Program{requests: [requests]*method{ping}, budget: budget{crashes: 1, cancels: 1}}
}
