// Package explore is the engine's side of explore in the SDKs of other languages. It runs a
// scenario of the application once, then with the death of the process at each point, then
// with each pair of deaths. docs/reference/protocol.md describes its messages.
//
// It stands between the application and a real link (package lines) on a real engine, whose
// disk is in memory. It passes one message at a time, and the next one when both sides are at
// rest, so a schedule is the same run each time. The engine runs in a bubble of
// testing/synctest: its time passes only while all code of the application waits for it.
//
// One second after a death the engine is opened again from its disk, and the application abandons
// its methods and forgets its objects. The scenario survives, and repeats its unanswered requests.
//
// Package synctest works only in tests, so pawl embed --explore calls testing.Main. The command therefore links package testing, and
// in return the engine needs no second clock.
package explore
