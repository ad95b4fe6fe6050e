package local

import (
	"crypto/sha256"
	"crypto/subtle"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// process tells this process from others, as the home of sessions. It is never 0.
var process = engine.Random() | 1

func proofOf(secret []byte) []byte {
	sum := sha256.Sum256(secret)
	return sum[:]
}

func provenBy(l *record.Lasting, secret []byte) bool {
	return subtle.ConstantTimeCompare(l.Proof, proofOf(secret)) == 1
}

func homeOf(c *engine.Claim) uint64 {
	if c.Home {
		return process
	}
	return 0
}

// expected reports whether an opening in this process waits for the session.
func expected(x *record.JoinedOp) bool {
	return x.Resumable() && (x.Lasting.Home == 0 || x.Lasting.Home == process)
}
