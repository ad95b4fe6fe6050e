package flow

import "hash/crc32"

// Pending.Lost counts the deaths since an invocation has last made progress. A request that kills its process dies at the same point each
// time, and a loop on machines that come and go does not.

// The fields of a row for owed.savedAtDeath and owed.excused.
const (
	fieldSavedAtDeath = 85
	fieldExcused      = 86
)

// mostExcused bounds the deaths that saved progress excuses until a step ends. An action that kills its process may save a new id in each attempt.
const mostExcused = 32

// isProgress reports whether k is the end of a step that the next attempt does not repeat. Old is the entry that k replaces, or nil. Answers
// arrive without the code, and each replay may add to the trail, so neither counts.
func (k *Kept) isProgress(old *Kept) bool {
	if k.Outcome == nil || k.doubt || k.isAnswer() || k.kind == keptRead {
		return false
	}
	return old == nil || !old.succeeded() && (k.succeeded() || !old.renewed)
}

// savedDigest returns a digest of the progress that the actions of p have saved; 0 for none.
func (p *Pending) savedDigest() (digest uint32) {
	for i := range p.Keeps {
		if saved := p.Keeps[i].saved; saved != nil {
			digest = crc32.Update(digest, crc32.IEEETable, saved)
		}
	}
	return digest
}

func (p *Pending) savedAtDeath() uint32 {
	if p.owed == nil {
		return 0
	}
	return p.owed.savedAtDeath
}

func (p *Pending) excused() uint32 {
	if p.owed == nil {
		return 0
	}
	return p.owed.excused
}

// forgetDeaths is called when a step of p has ended. The row is touched already.
func (p *Pending) forgetDeaths() {
	if p.Lost = 0; p.excused() > 0 {
		p.owing().excused = 0
	}
}

// deathsWithoutProgress returns the earlier deaths that still count when an attempt of p is lost. Saved progress is compared from death to
// death, since an action that starts over saves the same values in each attempt.
func (p *Pending) deathsWithoutProgress() uint32 {
	if p.Lost > 0 && p.excused() < mostExcused && p.savedDigest() != p.savedAtDeath() {
		return 0
	}
	return p.Lost
}

// noteSavedAtDeath is called when an attempt of p is lost. The row is touched already.
func (p *Pending) noteSavedAtDeath() {
	if digest := p.savedDigest(); digest != p.savedAtDeath() {
		p.owing().savedAtDeath = digest
		p.owed.excused++
	}
}
