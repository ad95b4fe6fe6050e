// Package repairs checks that a stop is a pause, and that a repair does what its plan says.
//
// A random program of edition 2 or 3, written with the public Go API, declares half of its steps. It meets outages that park its runs and callees,
// refusals, bugs, changed inputs and crashes. An operator removes each cause, reads the plan, and does what Pawl advises. The partner judges:
//
//   - A step that gets a new key, and an undo that no failure has sent, were in a plan, at any depth.
//   - The advised act ends the stop for which it was advised.
//   - No effect stands twice, no work is done without its server and firewall, and nothing is left behind.
//
// The scenes have fixed programs. Run more random programs with make sim-repairs, and one with -from SEED -programs 1.
package repairs
