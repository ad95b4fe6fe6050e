package audit

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Act is one request or command of an operator that may change something. It has no payloads.
type Act struct {
	ID   string    `json:"id"`
	Time time.Time `json:"time"`
	// Person is a name from a login if Verified, and else the user of the system that the sender has stated. It may be empty.
	Person   string `json:"person,omitempty"`
	Verified bool   `json:"verified"`
	Via      string `json:"via"`               // ViaCommand, ViaConsole or ViaHTTP
	Address  string `json:"address,omitempty"` // of a sender over TCP
	// Direct is true if a command has changed a database or a directory itself, so that Pawl has only its report.
	Direct bool `json:"direct,omitempty"`

	Action  string            `json:"action"`
	Objects []Object          `json:"objects,omitempty"`
	More    int               `json:"more,omitempty"` // objects for which the act has no room
	Details map[string]string `json:"details,omitempty"`

	Status Status    `json:"status"`
	Code   string    `json:"code,omitempty"` // of the error
	Ended  time.Time `json:"ended,omitzero"` // zero if no outcome is recorded
}

// The ways in which an act arrives.
const (
	ViaCommand = "command line"
	ViaConsole = "console"
	ViaHTTP    = "http"
)

// Status is the outcome of an act.
type Status string

// The statuses.
const (
	Done     Status = "done"
	Accepted Status = "accepted" // a call, a tell or a start is recorded, and its invocation has the result
	Partial  Status = "partial"  // some of its objects were refused
	Failed   Status = "failed"
	Unknown  Status = "unknown" // it is under way, or may or may not have happened
)

// Statuses lists all statuses.
var Statuses = []Status{Done, Accepted, Partial, Failed, Unknown}

// Object is an actor or an invocation that an act names. Each field may be empty.
type Object struct {
	Type       string `json:"type,omitempty"`
	ID         string `json:"id,omitempty"`
	Erased     string `json:"erased,omitempty"` // the digest of an erased actor, in place of ID
	Invocation string `json:"invocation,omitempty"`
	Refused    string `json:"refused,omitempty"` // the code of the error, if only this object had one
}

// String returns the object for people.
func (o Object) String() string {
	switch {
	case o.Erased != "":
		return o.Type + "/(erased " + o.Erased[:min(8, len(o.Erased))] + ")"
	case o.ID != "":
		return o.Type + "/" + o.ID
	case o.Invocation != "":
		return o.Invocation
	}
	return o.Type
}

// digest returns the key of the object's actor in the index, or "" if it names no actor.
func (o Object) digest() string {
	if o.ID == "" {
		return o.Erased
	}
	sum := sha256.Sum256([]byte(clip(o.Type, longestName) + "\x00" + clip(o.ID, longestName)))
	return hex.EncodeToString(sum[:12])
}

// New returns an act that begins at a time, with the status Unknown.
func New(action string, at time.Time) *Act {
	var random [4]byte
	rand.Read(random[:]) // never fails
	return &Act{ID: firstID(at) + hex.EncodeToString(random[:]), Time: at.UTC(), Action: action, Details: map[string]string{}, Status: Unknown}
}

// idLength is the length of an ID.
const idLength = 24

// firstID returns a text that sorts before the IDs of all acts up to a time, and behind those of later acts.
func firstID(at time.Time) string {
	nanos := max(0, at.Sub(time.Unix(0, 0))) // UnixNano would overflow for the distant times of a filter
	return fmt.Sprintf("%016x", math.MaxInt64-int64(nanos))
}

// End sets the outcome.
func (a *Act) End(status Status, code string, at time.Time) {
	a.Status, a.Code, a.Ended = status, code, at.UTC()
}

// Mask replaces the id of an actor by its digest, and drops the details that may describe that actor. Those of an act on several
// objects stay, unless they have the id.
func (a *Act) Mask(actor engine.Actor) {
	digest := Object{Type: actor.Type, ID: actor.ID}.digest()
	for i := range a.Objects {
		if o := &a.Objects[i]; o.digest() == digest {
			o.ID, o.Erased = "", digest
		}
	}
	for _, name := range []string{"entry", "filter", "reason"} {
		if len(a.Objects) == 1 || strings.Contains(a.Details[name], actor.ID) {
			delete(a.Details, name)
		}
	}
}

// LogValue implements slog.LogValuer. It leaves out the details.
func (a *Act) LogValue() slog.Value {
	return slog.GroupValue(slog.String("action", a.Action), slog.String("person", a.Person), slog.Bool("verified", a.Verified),
		slog.String("objects", a.Summary()), slog.String("status", string(a.Status)))
}

// Summary names the first object, and counts the others.
func (a *Act) Summary() string {
	switch others := len(a.Objects) - 1 + a.More; {
	case len(a.Objects) == 0:
		return ""
	case others > 0:
		return fmt.Sprintf("%v and %d more", a.Objects[0], others)
	}
	return a.Objects[0].String()
}

type importKey struct{}

// WithImport returns a context in which an import of an engine adds an act to the data. An import that fails leaves no data,
// so the act should have the status Done.
func WithImport(ctx context.Context, a *Act) context.Context {
	return context.WithValue(ctx, importKey{}, a)
}

// ImportOf returns the act that [WithImport] has set, or nil.
func ImportOf(ctx context.Context) *Act {
	a, _ := ctx.Value(importKey{}).(*Act)
	return a
}
