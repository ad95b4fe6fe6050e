package flow

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Release is a version whose workers have hosted actors.
type Release struct {
	Version  string
	Rank     uint64   // the first session that had it
	Types    []string // that its workers have hosted, sorted
	Barred   bool     // it gets no work
	Standing Standing
}

func (r Release) hosts(typ string) bool {
	_, has := slices.BinarySearch(r.Types, typ)
	return has
}

// Releases has the releases in the order in which they have first joined. Checkpoints and backups have them, so a roll-back is
// recognized also after a restart of the engine.
type Releases []Release

// mostReleases bounds the releases that are not up, barred or current.
const mostReleases = 64

// fieldReleases is the field of the marker for each release.
const fieldReleases = 50

// Find returns a release, or nil.
func (rs Releases) Find(version string) *Release {
	if i := rs.Position(version); i >= 0 {
		return &rs[i]
	}
	return nil
}

// Position is -1 for an unknown version and for none, which so count as the oldest.
func (rs Releases) Position(version string) int {
	return slices.IndexFunc(rs, func(r Release) bool { return r.Version == version })
}

// IsNewer reports whether a release has first joined later than another one.
func (rs Releases) IsNewer(version, than string) bool {
	return rs.Position(version) > rs.Position(than)
}

// Hosting returns the versions that have hosted a type, the oldest first.
func (rs Releases) Hosting(typ string) (versions []string) {
	for _, r := range rs {
		if r.hosts(typ) {
			versions = append(versions, r.Version)
		}
	}
	return versions
}

func (rs Releases) bars(version string) bool {
	for i := range rs {
		if rs[i].Barred && rs[i].Version == version {
			return true
		}
	}
	return false
}

// Unbarred returns those of some hosts whose releases are not barred.
func (rs Releases) Unbarred(hosts []Hosting) []Hosting {
	return only(hosts, func(o Hosting) bool { return !rs.bars(o.Member.Version) || isBuiltIn(o.Name) })
}

// isBuiltIn reports whether an actor type is one of Pawl's own, for topics and subscriptions. Those run no code of a release, and a purge
// needs them, so a bar does not hold for them.
func isBuiltIn(typ string) bool { return strings.HasPrefix(typ, "pawl.") }

// noteRelease is the part of ApplyJoin for the session's version.
func (f *Flow) noteRelease(op record.JoinedOp) {
	if op.Version == "" || len(op.Types) == 0 {
		return
	}
	if f.Releases.Find(op.Version) == nil {
		f.Releases.endPrecedence(Release{Version: op.Version, Types: slices.Sorted(slices.Values(op.Types))})
	}
	r := f.findOrAddRelease(op.Version, op.Rank)
	r.Types = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Types, op.Types))))
	kept := map[string]bool{}
	for _, s := range f.Sessions {
		kept[s.Version] = true
	}
	if i := slices.IndexFunc(f.Releases, func(r Release) bool { return !r.Barred && r.Standing != Current && !kept[r.Version] }); i >= 0 && len(f.Releases) > mostReleases+len(kept) {
		f.Releases = slices.Delete(f.Releases, i, i+1)
	}
}

// findOrAddRelease returns a release, which is the newest one if it was unknown.
func (f *Flow) findOrAddRelease(version string, rank uint64) *Release {
	if f.Releases.Find(version) == nil {
		f.Releases = append(f.Releases, Release{Version: version, Rank: rank})
	}
	return f.Releases.Find(version)
}

// Op returns the op that records the release as it is. It serves an operator's acts, checkpoints and backups.
func (r Release) Op() *record.ProgressOp {
	x := &record.ProgressOp{Name: r.Version, Body: []byte(strings.Join(r.Types, "\x00")), Shielded: r.Barred, Workflow: record.DescribesRelease}
	x.ID.Lo, x.Attempt = r.Rank, uint32(r.Standing)
	return x
}

// applyRelease applies that op.
func (f *Flow) applyRelease(x *record.ProgressOp) {
	defer f.Alarm() // see ChangesOfRunLimits
	r := f.findOrAddRelease(x.Name, x.ID.Lo)
	r.Types, r.Barred, r.Standing = strings.Split(string(x.Body), "\x00"), x.Shielded, Standing(x.Attempt)
}

func (f *Flow) encodeReleases(w *record.Encoder) {
	for _, r := range f.Releases {
		w.Progress(fieldReleases, r.Op())
	}
}

func (f *Flow) decodeRelease(b []byte) error {
	x, err := record.DecodeProgress(b)
	if err == nil {
		f.applyRelease(x)
	}
	return err
}
