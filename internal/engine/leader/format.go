package leader

import (
	"errors"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// A claim states the format of the data, and a process that reads only older formats makes no claim behind it. So each claim repeats
// the format of the claim before. When a record raises the format, the leader claims again with that format. It does not resign
// first, since an older process could then win.
//
// If the leader dies between that record and its claim, an older process may claim. Its engine refuses the record, and the process resigns.

// errRaised is matched when a tenure has ended since the data have a higher format than its claim states.
var errRaised = errors.New("the format of the data is raised")

// raise is such a tenure, with the format of the data.
type raise struct {
	tenure core.Tenure
	format int
}

// formatBehind returns the format for a claim behind a leader with the home last.
func (e *Engine) formatBehind(k tape.Leader, last home) int {
	if k.Tenure == 0 {
		return local.Format
	}
	return max(last.Format, e.raised.format)
}

// claimsAgain reports whether the leader is this process, in a tenure that has ended with errRaised.
func (e *Engine) claimsAgain(k tape.Leader) bool {
	return k.Tenure != 0 && k.Tenure == e.raised.tenure && e.note(k)
}

// outgrown returns a channel that is closed once the data of an engine have a higher format than its claim states.
func outgrown(eng *local.Shared, claimed int) <-chan struct{} {
	format, raised := eng.DataFormat()
	if format <= claimed {
		return raised
	}
	closed := make(chan struct{})
	close(closed)
	return closed
}
