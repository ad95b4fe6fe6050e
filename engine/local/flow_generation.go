package local

import "encoding/binary"

// A key that comes again after its retention begins a new run with the same id. The outside must not
// take the actions of that run for those of the earlier one. So the ledger counts the runs of each key
// that have had derived ids, for good. A count of the key itself, unlike a random number or a count of
// all keys, is the same again when a request is repeated after a restore.

// countRun notes the generation of the next run with the key of p, whose step ends.
func (f *flow) countRun(p *pending, unrecorded bool) {
	if p.req.Keyed && (len(p.keeps) > 0 || p.owed != nil || p.cut || unrecorded) {
		f.questions.runs = true
		f.book(mapRuns, idKey(p.req.ID), binary.AppendUvarint(nil, p.req.Generation+1))
	}
}
