// Package offer holds three small models of the work that the engine does behind its records: matching offers with
// questions, counting the answers of a wait for many, and ending a request. Package model explores every path of them.
//
//	Offers   three offers, of which two have one key, and two questions that expire or are withdrawn
//	Join     a step that waits for two delegates and a question, and is cancelled or purged
//	Request  an order that asks a stock run for a reservation, and is suspended or canceled
//
// A record never reads the ledger. It adds an item to a queue, and one worker takes the items in order. The worker
// reads first and records later, so other records come in between, and a crash makes it forget what it has read.
// Each rule has a mutant that breaks it, and for which the exploration finds a violation.
package offer

// mostCrashes bounds the crashes on a path.
const mostCrashes = 2
