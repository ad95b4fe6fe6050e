package wire

import (
	"bytes"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the part of the direct form (results.go) for a question.

const (
	progressWaits   = "\x65Waits" + cborTrue
	askHi           = "\x63Ask" + resultHi
	askInvocationHi = "\x6aInvocation\xa2\x62Hi"
	askActorType    = "\x65Actor\xa2\x64Type"
	askActorID      = "\x62ID"
	askMethod       = "\x66Method"
	askSubject      = "\x67Subject"
	askExample      = "\x67Example"
	askAsked        = "\x65Asked"
	askExpires      = "\x67Expires"
)

// isPlainAsk reports whether a has no other fields than those of the direct form.
func isPlainAsk(a *engine.Ask) bool {
	return !a.Shielded && a.Batch == engine.Batch{} && a.Offer == nil
}

func appendPlainAsk(b []byte, a *engine.Ask) []byte {
	b = appendHead(b, askHi, cborNumber, a.ID.Hi)
	b = appendHead(b, resultLo, cborNumber, a.ID.Lo)
	b = appendText(b, resultName, a.Name)
	b = appendHead(b, askInvocationHi, cborNumber, a.Invocation.Hi)
	b = appendHead(b, resultLo, cborNumber, a.Invocation.Lo)
	b = appendText(b, askActorType, a.Actor.Type)
	b = appendText(b, askActorID, a.Actor.ID)
	b = appendText(b, askMethod, a.Method)
	b = appendBytes(b, askSubject, a.Subject)
	b = appendBytes(b, askExample, a.Example)
	b = appendTime(b, askAsked, a.Asked)
	b = appendTime(b, askExpires, a.Expires)
	return append(b, cborClose...)
}

func appendText(b []byte, part, text string) []byte {
	return append(appendHead(b, part, cborText, uint64(len(text))), text...)
}

// appendBytes leaves out nil.
func appendBytes(b []byte, part string, value []byte) []byte {
	if value == nil {
		return b
	}
	return append(appendHead(b, part, cborBytes, uint64(len(value))), value...)
}

// appendTime leaves out the zero time.
func appendTime(b []byte, part string, t time.Time) []byte {
	if t.IsZero() {
		return b
	}
	var room [len(time.RFC3339Nano)]byte
	text := t.AppendFormat(room[:0], time.RFC3339Nano)
	return append(appendHead(b, part, cborText, uint64(len(text))), text...)
}

// ask returns nil and true if no question is next.
func (in *plainReader) ask() (_ *engine.Ask, ok bool) {
	hi, there := in.head(askHi, cborNumber)
	if !there {
		return nil, true
	}
	a := &engine.Ask{}
	a.ID.Hi = hi
	a.ID.Lo, _ = in.head(resultLo, cborNumber)
	a.Name = string(in.content(resultName, cborText))
	a.Invocation.Hi, _ = in.head(askInvocationHi, cborNumber)
	a.Invocation.Lo, _ = in.head(resultLo, cborNumber)
	a.Actor.Type = string(in.content(askActorType, cborText))
	a.Actor.ID = string(in.content(askActorID, cborText))
	a.Method = string(in.content(askMethod, cborText))
	a.Subject = bytes.Clone(in.content(askSubject, cborBytes))
	a.Example = bytes.Clone(in.content(askExample, cborBytes))
	return a, in.time(askAsked, &a.Asked) && in.time(askExpires, &a.Expires) && in.skip(cborClose)
}

// time reads what appendTime writes. It returns false if the time is malformed.
func (in *plainReader) time(part string, t *time.Time) bool {
	text := in.content(part, cborText)
	return text == nil || t.UnmarshalText(text) == nil
}
