// Package foreign attempts the programs that a new user runs first, on whichever system runs the test. The script "on" beside it
// runs this test, or any other, under Wine or QEMU: see README.md.
package foreign
