package replay

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// receipts knows which answers the code has received. The engine keeps the other answers for the run's next step, or reports them.
type receipts struct {
	received map[engine.ID]bool // by the ids of their questions
	pageEnd  int                // is behind the page with the attempt's newest receipt; 0 for none
}

// Received reports whether the code has received the answer to a question, in any attempt.
func (r *Run) Received(question engine.ID) bool { return r.received[question] }

// SetReceived records the result of Received.
func (r *Run) SetReceived(question engine.ID, received bool) {
	if r.received[question] == received {
		return
	}
	var flag uint64
	if received {
		flag = 1
	}
	r.noteReceipt(question, received)
	r.write(tagReceives, question.Hi, question.Lo, flag)
	r.pageEnd = r.pages + 1
}

// ReceiptPage returns the id of the page with the attempt's newest receipt, or the zero ID. Uncut is true if CutPage has
// not returned that page yet. The page must be recorded before the outcome.
func (r *Run) ReceiptPage() (id engine.ID, uncut bool) {
	if r.pageEnd == 0 {
		return id, false
	}
	return PageID(r.pageEnd - 1), r.pageEnd > r.pages
}

func (r *receipts) noteReceipt(question engine.ID, received bool) {
	if r.received == nil {
		r.received = map[engine.ID]bool{}
	}
	r.received[question] = received
}
