// Package bankrun runs examples/bank, kills it, and checks that the total has not changed.
package bankrun
