// Package counterrun runs examples/counter, kills it at its critical points, and checks the store.
package counterrun
