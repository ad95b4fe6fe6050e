// Package store keeps the result of the last checkpoint on disk: the state of all actors, the rows of the flow, and the
// indexes. It is a Pebble database whose own log is switched off, since the engine's journal is its log.
//
// The first byte of a key says what it is. Package keys has the keys of state, internal/flow/rows.go those of the flow,
// and index_rows.go those of the indexes. Package runindex has the index of the ended runs, and valuelog.go the large values of runs.
//
// # Invariants
//
//	S1 The rows of the flow are those of one record, the marker. They are written together with it, all or none.
//	S2 The state of actors may be newer than the marker. Applying the later records again gives the same state.
//	S3 State and flow are never newer than the flushed journal. [WriteAhead] notes how far they are, so that an opening
//	   recognises a journal that does not fit.
//	S4 The indexes wait for no commit. Their head has the checksum of their newest record, and they are built again
//	   if the journal has lost that record.
//	S5 The value log has exactly the values to which an entry points. One [Batch] changes both.
//	S6 The index in owners.go has exactly the references to chunks that the entries and the rows contain. One [Batch] changes both.
//
// The engine decides when to write (internal/engine/local/checkpoint.go), and lays the newer changes over what it reads here.
package store
