// Package exactjson is encoding/json without silent changes: a value comes back equal, or is
// refused with the path of the part that would not.
//
// [Codec] is the default codec of the Go SDK. [Mistakes] finds at registration what no value of
// a type could keep, [Marshal] finds what one value would lose, and [Schema] describes the texts
// that decode into a type whole. answers.go checks the answer to a question by that schema.
// For stored state, [Unknowns] finds the JSON fields that a type lacks, and
// [WithPresentNames] with the former names of its fields. [FromGo126] and [AsGo126] convert the values
// that encoding/json wrote differently before Go 1.27.
// Plain values take a faster path with the same bytes (plain.go).
package exactjson
