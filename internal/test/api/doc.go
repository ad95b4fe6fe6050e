// Package api lists the names that Pawl offers to programs, and tests that none of them is lost by accident.
// It has no code to import.
//
//	go.txt           the exported names of the Go packages for users, with their types
//	commands.txt     the commands of pawl and their flags
//	typescript.txt   the public names of the three SDKs
//	python.txt
//	java.txt
//
// make golden appends the lines of a new release. When a test reports a lost line, bring the name back. If you removed
// it on purpose, delete its line, and name its successor in the changelog.
package api
