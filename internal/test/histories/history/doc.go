// Package history records the operations of clients on numbers, with their answers, and
// checks that the history is linearizable: that some order of the operations explains
// all answers.
//
// A key has a number, which is 0 at first. There are four operations, with this
// sequential meaning ([Operation.Apply]):
//
//	read                   returns the number
//	write v                sets the number to v
//	compare-and-set o, v   sets the number to v if it is o; returns whether it was
//	add n                  adds n, and returns the sum
//
// A register is a key that is read, written, and compared-and-set; a counter is a key
// that is read and added to. Operations of clients overlap:
//
//	client 1   |--- write 5 -------|
//	client 2        |-- read: 5 --|
//	client 3                           |-- read: 0 --|   no order explains this
//
// Each operation must appear to happen at one moment between its call and its return,
// so that one order of all operations explains every answer. An operation without an
// answer is open: it may have happened at any moment after its call, or not at all.
// Each key is checked separately: a history is linearizable if that of each object is.
//
// [Check] looks for an order with porcupine, within a time limit for each key: the
// problem is NP-hard, so a verdict may be [Unknown], with the longest order found. For
// a refuted key, [Explain] finds the shortest prefix without an order, and writes it as
// a timeline and as a page for a browser.
package history
