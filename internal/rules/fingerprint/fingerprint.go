// Package fingerprint tells the repetition of a request from another request with the same idempotency key, or with the id of the same run.
//
// A fingerprint is a digest of the actor, the method and the input without its empty fields, so a release may add a field to an input.
// An input above large.Inspected counts byte for byte.
// Fingerprints are stored, and 0 stands for none. Up to format 47 they were digests of the input's bytes. Those are even, and all others are odd.
package fingerprint

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Of returns the fingerprint of a request.
func Of(r *engine.Request) uint64 { return of(r.Actor, r.Method, r.Payload) }

// OfStart returns the fingerprint of the start of a run.
func OfStart(run engine.Actor, input []byte) uint64 { return of(run, engine.WorkflowMethod, input) }

func of(to engine.Actor, method string, input []byte) uint64 {
	return replay.DigestOfTexts(replay.DigestOfTexts(OfContent(input), to.ID), to.Type, method) | 1
}

// OfContent returns the part of a fingerprint that depends on the input, which may be a reference with large.Reference.Digest.
func OfContent(input []byte) uint64 {
	if large.Size(input) > large.Inspected {
		return replay.DigestOfTexts(0, string(large.Identity(input)))
	}
	if r, isReference := large.Parse(input); isReference {
		return r.Digest
	}
	return replay.DigestOfContent(input)
}

// Repeats reports whether r, which has the fingerprint own, repeats the request with the fingerprint first.
func Repeats(r *engine.Request, own, first uint64) bool {
	if !IsOfBytes(first) {
		return own == first
	}
	plain, marks := args.CutMarks(r.Payload) // the SDKs of 0.2 have sent no marks
	return ofBytes(r, r.Payload) == first || marks != "" && ofBytes(r, plain) == first
}

// Differ reports whether two fingerprints are known to belong to different requests.
func Differ(x, y uint64) bool { return x != y && !IsOfBytes(x) && !IsOfBytes(y) }

// IsOfBytes reports whether a fingerprint is that of an earlier format, or 0.
func IsOfBytes(fingerprint uint64) bool { return fingerprint&1 == 0 }

// FromFormat47 converts a fingerprint that format 47 or an earlier one has stored.
func FromFormat47(stored uint64) uint64 { return max(2, stored&^1) }

func ofBytes(r *engine.Request, input []byte) uint64 {
	h := sha256.New()
	var n [8]byte
	for _, part := range [...]string{r.Actor.Type, r.Actor.ID, r.Method} {
		binary.BigEndian.PutUint64(n[:], uint64(len(part)))
		h.Write(n[:])
		h.Write([]byte(part))
	}
	h.Write(input)
	return FromFormat47(binary.BigEndian.Uint64(h.Sum(nil)))
}

// OfNewRun returns the digests that the key of an engine.OfferStart may have stored for an input: the present one, and that of format 47.
func OfNewRun(run engine.Actor, input []byte) []uint64 {
	sum := sha256.Sum256(input)
	return []uint64{OfStart(run, input), max(1, binary.BigEndian.Uint64(sum[:]))}
}
