// Package api lists what released versions of Pawl offer to programs, and tests that all of it is still there.
// It has no code to import.
//
//	go.txt           the exported names of the Go packages for users, with their types
//	machinery.txt    the exported names of the other importable packages, to which none may be added
//	commands.txt     the commands of pawl and their flags
//	typescript.txt   the public names of the three SDKs
//	python.txt
//	java.txt
//
// Lines are only ever added: make golden appends those of a new release. When a test reports a lost line, bring the
// name back in the deprecated.go of its package, with a "Deprecated:" comment that names its successor.
package api
