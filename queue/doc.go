// Package queue is a persisted message queue: a directory of preallocated,
// memory-mapped files, one process that appends, and any number of tailers in
// any number of processes. It needs nothing else of this module. docs/parts/queue.md is
// the guide for its users.
//
// # How it works
//
// A queue is a directory of cycle files, 0000000001.cycle and up. An appender
// locks one mutex, gives the entry its place and its Index, copies it into the
// mapping and stores its first word last, so that a reader in any process sees the
// whole entry or nothing. A helper goroutine loads the pages in front of the
// appender and prepares the next cycle before it is needed; another one seals
// finished cycles. Flushes are shared: see WaitDurable.
//
//	cycle file   0 ┬ header page      magic, version, number, size, salt, created, CRC32C,
//	               │                  and the file's identity, which a copy lacks
//	               │                  since version 2: count of cuts, flag "copied"
//	               │   at 64: stamp   closed or sealed; bytes used, entries, sparse index, CRC32C
//	          4096 ┼ entry            every entry begins at a multiple of 8
//	               │ entry ...
//	               │ end entry        the cycle is over; room for it is always kept
//	               ┴ sparse index     of a sealed cycle: sequence << 32 | offset / 8, per page
//
//	entry        0       4        8       12        16
//	             │ word  │ check  │ mark  │ hcheck  │ payload ... │ zeros to a multiple of 8
//
//	word     bit 31 present, bit 30 the batch continues, bits 28-29 kind (0 data, 1
//	         padding, 2 end, 3 no message but indexed: its first byte is 0 for a
//	         lost entry, 1 for a note), bits 0-27 length; 0 where nothing was published
//	check    CRC32C of the payload, mixed with salt, offset, word and mark
//	mark     offset / 8 below which this cycle, and all of every cycle before it,
//	         was known to be flushed when the entry was written; 0: not known. In
//	         a copied cycle it speaks of another disk and counts for nothing
//	hcheck   hash of salt, offset, word and mark: the header proves itself
//
// All numbers are little endian. The salt is random and new with each file, and
// both checks depend on it and on the offset, so an old or misplaced entry never
// passes for a new one.
//
// Beside the cycles lie the lock of the appender, a NAME.tailer file and a lock for
// each named position, and torn-* files with the bytes that were set aside.
//
// # Files of the package
//
//	append, slots, flushing   append.go slot.go note.go flush.go
//	cycles: made, sealed      helper.go room.go segment.go sparse.go format.go
//	rolling, retention        tend.go retain.go files.go
//	reading                   tailer.go cursor.go readahead.go read.go back.go search.go cycles.go
//	named tailers             named.go position.go positions.go positionfile.go
//	waiting                   tailer.go wait.go wait_linux.go replaced.go
//	opening after a crash     recover.go scan.go; of a copy of the files: duplicate.go
//	damage                    verify.go survey.go repair.go; entries set aside: aside.go
//	copies on other hosts     bar.go block.go copy.go setaside.go; their readers: committed.go
//	the file system           fs.go fskind.go gone.go, package disk; of each system: os*.go lock*.go
//	                          mapping*.go, and publish.go for those that map no files
//
// # Guarantees
//
//   - An entry whose Append has returned survives the death of the process. One
//     whose WaitDurable has returned survives a power cut.
//   - After a death at any moment, Open keeps every entry up to the first that is not
//     whole. It sets the bytes behind it aside in torn-* files, with a report, and
//     drops nothing. A batch is kept whole or not at all.
//   - A bad entry below the highest mark of any whole entry, also of one behind it,
//     is damage and not a torn tail: Open returns a *CorruptError with the place,
//     and changes nothing.
//   - A copy of the files that any program made while the queue was in use opens, with
//     all entries that existed when the copying began.
//   - A flush that fails is final (*FlushError). A full disk is an error of the
//     append that needed a new file (ErrFull), and of nothing else; a later
//     append tries again. Space is allocated before it is mapped, so no store can
//     fail for want of it (on file systems where allocating means that: not on
//     those that copy on write).
//   - When the files are deleted or moved while the queue is open, appends fail with
//     ErrGone within a second: the next process to open the queue would not find them.
//   - A file that is cut under a reader is an error (ErrTruncated). A queue of
//     OpenReadOnly writes nothing.
//   - Stamps and sparse indexes are hints; losing them loses only time.
//   - Retention deletes no entry that a position with HoldBack has yet to pass. A
//     position is never behind the end of the queue.
//   - No index is ever reused for another entry, not even by Repair. The exceptions
//     are a torn tail, and SetAside, which removes entries from a copy.
//
// # Limits
//
// Rolling by time comes a moment after the hour: entries of that moment are in the
// cycle before.
//
// Entries flushed but followed by no other entry and by no Close carry no mark
// yet: damage to exactly those looks like a torn tail, and is set aside as one.
// Sealed cycles are not read when the queue is opened; damage in them shows when
// they are read, or by Verify. A file cut under the appender kills its process.
//
// # Limits
//
// An entry is at most MaxEntry(CycleBytes), 64 MiB less 4128 bytes by default and
// 256 MiB in any case; a cycle at most 4 GiB; a queue 2^32-1 cycles. An idle queue
// takes the disk space of one cycle, a busy one of two more than it holds.
package queue
