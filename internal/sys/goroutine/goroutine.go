// Package goroutine tells goroutines apart.
//
// The dispatcher has to know, at each step of a workflow, whether Pawl has started the calling goroutine. Go offers only a walk
// of the stack for that, which takes about a tenth of a short run.
package goroutine

import (
	"bytes"
	"runtime"
	"strconv"
)

// ID identifies a goroutine while it lives. A later goroutine may get the same ID. No goroutine has the ID 0.
type ID uintptr

// fromTrace returns the number with which the calling goroutine's stack trace begins: "goroutine 7 [running]:".
func fromTrace() ID {
	var room [40]byte
	words := bytes.Fields(room[:runtime.Stack(room[:], false)])
	n, _ := strconv.ParseUint(string(words[1]), 10, 64) // the runtime writes a number
	return ID(n)
}
