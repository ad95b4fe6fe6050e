// Package manual has the Go code that the guides show, as tests. The folders beside it have the same programs in the other
// languages, and all four print output.txt. README.md says how a page gets its snippets.
package manual
