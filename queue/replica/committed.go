package replica

import (
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/internal/commitmark"
)

// commitMark tells readers in other processes how far the entries count. Queue.mu guards it.
type commitMark struct {
	file  *commitmark.File
	state commitmark.State // as stored
}

// open opens the file of a queue that ends with entry last. The earlier value stays, since a host that starts
// knows less about the entries that count than it has known.
func (m *commitMark) open(dir queue.Dir, acknowledged bool, last queue.Index) (err error) {
	if m.file, err = commitmark.Create(dir); err != nil {
		return err
	}
	if m.state, err = m.file.Load(); err != nil {
		return err
	}
	m.state.Committed = min(m.state.Committed, uint64(last))
	if !acknowledged {
		m.state.Committed = commitmark.Unlimited
	}
	return m.reopened()
}

// reopened makes readers open the cycle files again.
func (m *commitMark) reopened() error {
	m.state.Openings++
	return m.file.Store(m.state)
}

// commit lets readers continue up to an entry.
func (m *commitMark) commit(i queue.Index) error {
	if uint64(i) <= m.state.Committed {
		return nil
	}
	m.state.Committed = uint64(i)
	return m.file.Commit(uint64(i))
}

// retract announces that the entries behind kept are about to be set aside.
func (m *commitMark) retract(kept queue.Index) error {
	if m.state.Committed > uint64(kept) {
		m.state.Retractions, m.state.Kept = m.state.Retractions+1, uint64(kept)
		if m.state.Committed != commitmark.Unlimited {
			m.state.Committed = uint64(kept)
		}
	}
	return m.file.Store(m.state)
}

// skip announces that the copy is about to begin anew behind an entry.
func (m *commitMark) skip(last queue.Index) error {
	m.state.Skipped = uint64(last)
	return m.retract(last)
}

// tellReaders ends the replica if the file could not be written, and returns the error. mu is held.
func (q *Queue) tellReaders(err error) error {
	if err != nil {
		q.failed(err)
	}
	return err
}
