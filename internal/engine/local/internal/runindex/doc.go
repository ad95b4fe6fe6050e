// Package runindex indexes the ended runs of the ledger in the store. There may be millions, and an operator's first request
// must neither read them all nor keep them in memory.
//
// The runs that have ended in one minute, and that filters by status, release and cause cannot tell apart, form a [Bucket].
// A count reads only the buckets. A list reads the runs of the newest buckets that its filter selects. A filter by labels
// reads the rows of their terms instead, from its [Place] on. A [Table] is such an index of terms in memory.
//
// The flow cannot keep the index, since it deletes runs without reading them (invariant L1 of package ledger). A checkpoint can:
// [Save] compares its changes with the store. A [View] does the same with the changes that no checkpoint has saved.
//
// # Rows
//
//	'r' 'H'                    -> the head: the newest record of the store, and how far the index is built
//	'r' 'b' minute group       -> the Bucket
//	'r' 'e' minute group place -> the times and the actor of the Run
//	'r' 't' term place         -> its times, its minute and its group
//
// Minutes and places are inverted, so the newest comes first. A group is a digest of Run.Group and of the minutes that the run has taken.
//
// # Invariants
//
//	R1 The index changes in the same batch as the ledger, so the two agree after any crash.
//	R2 The index is a cache: no backup has it, and [Build] makes it again. A head that names another record than the store is
//	   that of an index which an older release has not kept up. Each layout of the rows has its own key for the head, so a release
//	   with another layout deletes all rows and builds its own.
package runindex
