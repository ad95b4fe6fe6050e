package methods

// halfDone has methods that would create or lose money without the rules.
var halfDone = []protected{
	{"a gift, and a refused mail", wallet(rough, do(debit), calls(add), do(mail)), refutes{
		NeverHeld: created, AnswerDropsWrites: created, HoldFreesActor: outdated, ResumeForgets: twice, AcceptDropsWrites: created, CancelEndsHeld: created,
	}},
	{"a gift, and a kill", wallet(budget{crashes: 2}, do(debit), calls(add), do(mail)).right(), refutes{CallsForgotten: twice}},
	{"a payout, and a deadline", wallet(calm, do(wire), do(debit)).right(), refutes{
		CancelEndsMethod: created, DoubtIsNoEffect: created, CancelHolds: stops,
	}},
	{"a wire, and a failure before the debit", wallet(rough, do(wire), do(slip), do(mail), do(debit)), refutes{
		RefusalIsAnswer: created, ErrorKeepsWrites: created,
	}},
	{"a wire, and a failure behind the debit", wallet(rough, do(wire), do(debit), do(slip), do(mail)), refutes{NeverHeld: created}},
	{"a price that falls", wallet(calm, reads(price), do(wire).asClosure(), do(debit)).right(), refutes{
		ReadsUnsaved: created, BeginsUnannounced: created,
	}},
	{"a reservation with another amount", wallet(calm, do(guess), calls(reserve).named().withUndo(), do(debit)).right(), refutes{
		InputIgnored: created, NoTakeBack: created, UndoIsNoWayOut: stops,
	}},
	{"a shop that calls back, and refuses", wallet(calm, do(debit), calls(on(shop, "Order", calls(address), do(refuse)))).right(), refutes{CallBackRecords: lost}},
	{"a shop that calls back, and sells", wallet(calm, do(debit), calls(on(shop, "Order", calls(address), do(credit)))).right(), refutes{CallBackRecords: stops}},
	{"a tail call to a busy payee", wallet(calm, do(debit), handsTo(deposit)).withSecond(work).right(), refutes{CancelStopsChain: lost}},
}

// rightPrograms follow the guide, so they must never stop.
var rightPrograms = []protected{
	{"a marked lookup, and a declined wire", wallet(calm.withRefusal(), do(screen), do(debit), do(wire)).right(), refutes{MarkIgnored: stops}},
	{"a lookup by a call, and a declined wire", wallet(calm.withRefusal(), reads(price), do(debit), do(wire)).right(), refutes{LookupStands: stops}},
	{"an undo, and a declined mail", wallet(calm.withRefusal(), do(debit), do(wire).withUndo(), do(mail)).right(), refutes{UndoIgnored: stops}},
	{"a login that is counted and refused", wallet(calm, calls(tally), do(refuse)).right(), refutes{NoAnswers: stops, CallsForgotten: twice}},
	{"a poll", alone(calm, reads(job), do(poll), do(wire).of(full), do(debit).of(full)).right(), nil},
	{"a poll behind an effect", alone(calm, do(debit), calls(add), reads(job), calls(price), do(poll)).right(), refutes{ReadsStay: forEver, CancelEndsRetry: created}},
	{"a poll before an effect", alone(calm, reads(job), calls(tally).of(1), do(poll)).right(), refutes{EarlyReadsStay: forEver}},
	{"the order of a map", alone(calm, do(debit), do(shuffle), calls(add).of(1), calls(add).of(2)).right(), refutes{ByCountAlone: stops}},
	{"two equal calls", alone(calm, do(debit).of(2), calls(add).of(1), calls(add).of(1)).right(), refutes{CallsUncounted: lost}},
	{"a stop button", wallet(calm, do(wire), do(debit), do(mail).orElse(stopsWithAValue)).right(), nil},
	{"a loop of tail calls", endless().right(), refutes{LoopDefersCancel: forEver}},
}

// recalls has the cases of the first rule.
var recalls = []protected{
	{"a call with another input", alone(calm, do(guess), do(debit), calls(add)), refutes{ByInputAlone: twice}},
	{"such a call with an undo", alone(calm, do(guess), do(debit), calls(add).withUndo()).right(), refutes{NoTakeBack: created}},
	{"a wire with another input", wallet(calm, do(guess), do(wire), do(debit)), refutes{InputIgnored: created}},
	{"such a wire with an undo", alone(calm, do(guess), do(wire).withUndo(), do(debit)).right(), refutes{UndoneKeyStays: lost}},
	{"an effect that is not reached", wallet(calm, do(waver), do(wire), do(debit)), refutes{UnreachedIgnored: created}},
	{"one that has an undo", wallet(calm, do(waver), do(wire).withUndo(), do(debit)).right(), refutes{UnwantedStays: created}},
	{"an orphan", wallet(calm, do(debit), do(wire).of(1), calls(add).of(2)).withSecond(work).right(), refutes{OrphanIsAnswer: stops}},
	{"a callee that outlives its caller", alone(calm, do(debit), calls(on(bob, "Forward", do(wire)))).right(), refutes{BegunIsOrphan: created}},
	{"a price, and a mail that is retried", alone(calm.withRefusal(), reads(price), do(wire), do(debit), do(mail).orElse(retries)).right(), refutes{RetryForgetsAll: stops}},
}

// callees has holds, chains, call backs and cycles among several actors.
var callees = []protected{
	{"a callee that is held", wallet(rough, do(debit), calls(on(bob, "Forward", do(wire), do(mail)))), refutes{HoldAnswersCaller: outdated}},
	{"a callee without fields that fails", wallet(rough, do(debit), calls(on(gateway, "Pay", do(wire), do(mail)))), refutes{FailureIsNoEffect: created}},
	{"a price in such a callee", alone(budget{crashes: 2}, reads(on(gateway, "Buy", reads(price), do(wire))), do(debit)).right(), refutes{BeginsUnannounced: created}},
	{"a bug behind a tail call", alone(rough, do(debit), handsTo(on(bob, "Deposit", do(slip), do(credit)))), refutes{LaterStepUnguarded: lost}},
	{"a payee that refuses", alone(rough, do(debit), handsTo(on(bob, "Deposit", do(refuse)))).right(), nil},
	{"a chain below a caller", alone(calm, calls(on(shop, "Move", do(debit), handsTo(deposit)))).right(), nil},
	{"a call back that writes", wallet(calm, do(debit), calls(on(shop, "Order", calls(on(alice, "Note", do(count))), do(refuse)))), refutes{CallBackWrites: lost}},
	{"a call back that is held", alone(rough, calls(on(shop, "Order", calls(on(alice, "Settle", do(wire), do(debit), do(mail)))))), nil},
	{"a cycle with one effect above it", wallet(calm, do(wire).of(1), do(debit), calls(add).of(2)).
		withSecond(on(bob, "Pay", do(debit), calls(on(alice, "Add", do(credit))))).right(), refutes{CycleBrokenAnyhow: stops}},
	{"a cycle with two", wallet(budget{crashes: 1}, do(wire).of(1), do(debit), calls(add).of(2)).
		withSecond(on(bob, "Pay", do(wire).of(1), do(debit), calls(on(alice, "Add", do(credit))).of(2))), nil},
}

// interruptions has the programs in which a retry, a trial or a loop ends halfway.
var interruptions = []protected{
	{"a retry of a silent wire", alone(calm.withSilence(), reads(price), do(wire).orElse(retries), do(debit)).right(), refutes{RetryForgetsOpenInput: stops}},
	{"a retry of a silent closure", alone(calm.withSilence(), reads(price), do(wire).asClosure().orElse(retries), do(debit)).right(), refutes{RetryForgetsOpenInput: created}},
	{"a retry before a recorded wire", alone(calm.withFluke(), reads(price), do(hiccup), do(wire), do(debit)).right(), refutes{EarlyEndForgetsInput: stops}},
	{"a retry before a recorded closure", alone(calm.withFluke(), reads(price), do(hiccup), do(wire).asClosure(), do(debit)).right(), refutes{EarlyEndForgetsInput: created}},
	{"a cancel in a trial", alone(calm, do(debit), do(shuffle), calls(add).of(1), calls(add).of(2)).right(), refutes{CancelDecidesTrial: stops}},
	{"a payment in rounds", rounds(1).right(), refutes{EachRoundTakesCancel: lost}},
}

// unprotected has the programs that the rules leave to their authors.
var unprotected = []struct {
	name      string
	program   *Program
	violation string
}{
	{"a gift, a refused mail, and only then the debit", alone(calm.withRefusal(), calls(add), do(mail), do(debit)), created},
	{"a wire, and a declared error before the debit", alone(calm, do(wire), do(refuse), do(debit)), created},
	{"a closure whose input changes", alone(calm, do(guess), do(wire).asClosure(), do(debit)), created},
	{"a cancel behind a tail call to the same actor", alone(calm, do(debit), handsTo(on(alice, "Send", do(wire)))), lost},
	{"a cancel of a transfer in a type without fields", &Program{budget: calm, requests: [requests]*method{on(gateway, "Move", calls(withdraw), calls(deposit))}}, lost},
	{"a call back that debits, and a refusal", alone(calm, calls(on(shop, "Order", calls(withdraw), do(refuse)))), lost},
	{"a call back that debits, and a kill", alone(budget{crashes: 1}, calls(on(shop, "Order", calls(withdraw), do(credit)))).right(), stops},
	{"a poll before an effect, with a read behind it", alone(calm, reads(job), calls(tally).of(1), calls(price), do(poll)), forEver},
}
