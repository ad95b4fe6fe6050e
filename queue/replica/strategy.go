package replica

import "github.com/pawl-go/pawl/internal/replica/core"

// Settings says which hosts copy a queue, and when an entry is committed. Package config reads them from a file. The fields
// that a program sets are:
//
//	Hosts       []HostID // all hosts of the queue, including this one
//	Master      HostID   // the first source
//	Acknowledge bool     // sinks confirm entries; a Strategy that waits for them needs it
//	Strategy    Strategy // Majority by default
type Settings = core.Config

// Strategy says when an append returns. By default an append waits as long as the strategy holds it back; the methods OrFail and
// OrFlush bound that time.
type Strategy = core.Strategy

// Limit bounds the entries that a crash of the source could lose, for [MaxGap].
type Limit = core.Limit

// Table is the state of the sinks as the source knows it, for [Custom].
type Table = core.Table

// Unbounded never holds an append back.
func Unbounded() Strategy { return core.Unbounded() }

// MaxGap holds appends back while more than the limit is not committed.
func MaxGap(l Limit) Strategy { return core.MaxGap(l) }

// Any holds each append back until one other host has the entry.
func Any() Strategy { return core.Any() }

// Majority holds each append back until more than half of all hosts, including the source, have the entry.
func Majority() Strategy { return core.Majority() }

// All holds each append back until all hosts have the entry.
func All() Strategy { return core.All() }

// Custom holds appends back while hold says so. That function must be pure and quick. An entry is committed once floor hosts,
// including the source, have it.
func Custom(floor int, hold func(Table) bool) Strategy { return core.Custom(floor, hold) }
