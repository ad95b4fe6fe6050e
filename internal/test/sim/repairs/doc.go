// Package repairs checks that a stop is a pause, and that a repair does what its plan says.
//
// A random program, written with the public Go API, declares half of its steps. It meets outages that park its runs and callees,
// refusals, bugs, changed inputs and crashes. Some programs continue after an error, in a loop or with a second card.
// An operator removes each cause, reads the plan, and does what Pawl advises. The life is then repeated for each other command that an error
// has offered (offers_test.go). The partner judges:
//
//   - A step that gets a new key, and an undo that no failure has sent, were in a plan, at any depth.
//   - No offered command is refused, each ends the stop for which it was offered, and the order comes to its end.
//   - No effect stands twice, no work is done without its server and firewall, and nothing is left behind.
//
// The methods of those programs run on a clerk, which has no durable fields, so their callers get the error of a parked callee. In TestHeldMethods
// they run on a bookkeeper, which has one (held_test.go). A method that fails after an effect is then held, and the operator resumes or
// settles it. In the end the books must have each mail that has arrived.
//
// TestApprovals has programs in which an agent's loop leads to an approval and a payment (desk_test.go). After a careless
// release it follows each sequence of offered commands to the end of the run. The sum that is paid must have been approved, and a release
// that keeps the sum must not cost a further stop.
//
// TestOneWord replaces all messages of the application by one word, and expects the same advice and plans.
//
// The scenes have fixed programs. Run more random programs with make sim-repairs, and one with -from SEED -programs 1.
package repairs
