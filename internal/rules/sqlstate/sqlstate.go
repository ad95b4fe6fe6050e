// Package sqlstate classifies the errors of a database by their SQLSTATE. Each SDK has a twin, since it decides inside
// an attempt. testdata/classes.json tests all four, and the tests of package database hold them to docs/reference/database.md.
package sqlstate

import (
	"errors"
	"slices"
	"strings"
)

// Class says whether another attempt may help.
type Class int

// The classes.
const (
	Final    Class = iota // another attempt would have the same error
	Conflict              // a serialization failure or a deadlock
	Outage                // the connection is lost, or the server accepts none
	Overload              // a time-out, a lack of resources, or a server that has become a replica
)

// The SQLSTATEs for a table that does not exist, and for other objects such as a setting.
const (
	UndefinedTable  = "42P01"
	UndefinedObject = "42704"
)

const protocolViolation = "08P01" // such as a missing parameter

// table has the prefixes of each class. The first match counts.
var table = []struct {
	class    Class
	prefixes []string
}{
	{Final, []string{protocolViolation, "40002"}},
	{Conflict, []string{"40001", "40P01"}},
	{Outage, []string{"08", "40003", "53300", "57P"}},
	{Overload, []string{"40", "53", "57", "58", "25006", "25P03", "25P04", "55P03"}},
}

type serverError interface {
	error
	SQLState() string
}

// Of returns the SQLSTATE of an error, or "" if no server has sent the error.
func Of(err error) string {
	e, ok := errors.AsType[serverError](err)
	if !ok {
		return ""
	}
	if e.SQLState() == protocolViolation && strings.HasPrefix(e.Error(), "FATAL") {
		return "08006" // PgBouncer reports each lost connection as a fatal protocol violation
	}
	return e.SQLState()
}

// ClassOf returns the class of an error. An error without an SQLSTATE is Final.
func ClassOf(err error) Class { return Classify(Of(err)) }

// Classify returns the class of an SQLSTATE, which may be empty.
func Classify(state string) Class {
	for _, row := range table {
		if slices.ContainsFunc(row.prefixes, func(prefix string) bool { return strings.HasPrefix(state, prefix) }) {
			return row.class
		}
	}
	return Final
}

// SetupClasses has the classes of PostgreSQL's own final errors, apart from those for bad data (22), constraints (23, 27, 40, 44) and
// the exceptions of triggers and functions (09, P0). A trigger may also raise a class that PostgreSQL does not have.
const SetupClasses = "03 08 0A 0B 0F 0L 0P 0Z 10 20 21 24 25 26 28 2B 2D 2F 34 38 39 3B 3D 3F 42 54 55 72 F0 HV XX"

// BlamesSetup reports whether a final error is about the statement, the schema or the rights, and so is no verdict on the data.
func BlamesSetup(state string) bool {
	return len(state) > 2 && slices.Contains(strings.Fields(SetupClasses), state[:2])
}
