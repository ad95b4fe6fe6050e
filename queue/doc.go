// Package queue is a persisted message queue: a directory of preallocated,
// memory-mapped files, one process that appends, and any number of tailers in
// any number of processes. It needs nothing else of this module. docs/parts/queue.md is
// the guide for its users.
//
// # How it works
//
// A queue is a directory of files called cycles, named 0000000001.cycle and up. To append an entry, the appender locks one mutex,
// assigns the entry's offset and Index, and copies the entry into the mapped file. It stores the entry's first word last, so that a
// reader (a tailer) in any process sees the whole entry or nothing. A helper goroutine loads the pages ahead of the appender, and
// prepares the next cycle before it is needed. Another goroutine seals finished cycles. Concurrent appends share their flushes: see
// WaitDurable.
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
// The directory also has the appender's lock, a NAME.tailer file and a lock for each named position, and torn-* files with the bytes
// that were set aside after a crash.
//
// # The files
//
//   - The queue, its options, indexes and errors: queue.go, config.go, index.go, errors.go.
//   - Appending and flushing: append.go, slot.go, note.go, flush.go, flush_reader.go, pages.go, thaw.go.
//   - Creating and sealing cycles: helper.go, room.go, segment.go, sparse.go, format.go.
//   - Starting the next cycle, and deleting old ones: tend.go, retain.go, files.go.
//   - Reading: tailer.go, cursor.go, readahead.go, read.go, back.go, search.go, cycles.go.
//   - Named tailers, whose positions are stored: named.go, position.go, positions.go, positionfile.go.
//   - Waiting for new entries: wait.go, wait_linux.go, replaced.go.
//   - Opening after a crash, or from a copy of the files: recover.go, scan.go, duplicate.go.
//   - Finding and repairing damage, and entries that were set aside: verify.go, survey.go, repair.go, aside.go.
//   - Copies on other hosts, and their readers: bar.go, block.go, copy.go, setaside.go, committed.go.
//   - The file system (see also package disk): fs.go, fskind.go, gone.go, os.go, os_darwin.go, os_linux.go, os_other.go, os_unix.go,
//     os_unflushed.go, os_windows.go.
//   - Locks: lock.go, lock_flock.go, lock_linux.go, lock_windows.go.
//   - Mapping files, and the substitute on systems that do not map them: mapping.go, mapping_darwin.go, mapping_linux.go,
//     mapping_none.go, publish.go.
//
// # Guarantees
//
//   - Once Append returns, the entry survives a power cut. With a faster Config.Durability it survives a crash of the process, and a
//     power cut once WaitDurable returns.
//   - A crash may leave a half-written entry at the end, called a torn tail. Open keeps every entry before it. It moves the remaining
//     bytes to torn-* files, with a report, and deletes nothing. A batch is kept whole or not at all.
//   - Each entry has a mark that says how far the queue was flushed when the entry was written. A bad entry below the mark of any
//     intact entry, even a later one, was flushed, so it is damage and not a torn tail. Open then returns a *CorruptError with the
//     location, and changes nothing.
//   - You may copy the files with any program while the queue is in use. The copy opens, with all entries that existed when the
//     copying started.
//   - A failed flush is final (*FlushError).
//   - A full disk fails only the append that needed a new file (ErrFull), and a later append tries again. Space is allocated before it
//     is mapped, so a write to the mapping cannot run out of space, except on copy-on-write file systems.
//   - If the files are deleted or moved while the queue is open, appends fail with ErrGone within a second, because the next process
//     to open the queue would not find the entries.
//   - If a file is truncated while it is being read, the reader gets ErrTruncated.
//   - A queue that you open with OpenReadOnly writes nothing.
//   - Stamps and sparse indexes are hints, so losing them costs only time.
//   - Retention deletes no entry that a position with HoldBack has not passed yet. A position is never beyond the end of the queue.
//   - An index is never reused for another entry, not even by Repair. The exceptions are a torn tail, and SetAside, which removes
//     entries from a copy.
//
// # Limits
//
//   - If cycles roll by time, the new cycle starts a moment after the hour. Entries of that moment are in the previous cycle.
//   - The last flushed entries have no mark until another entry or a Close follows them. Damage to exactly those entries looks like a
//     torn tail, and is set aside as one.
//   - Open does not read sealed cycles. You notice damage in them when you read them, or with Verify.
//   - If a file is truncated while the appender uses it, the appender's process dies.
//   - An entry has at most MaxEntry(CycleBytes) bytes: by default 64 MiB less 4128 bytes, and never more than 256 MiB. A cycle has at
//     most 4 GiB, and a queue at most 2^32-1 cycles.
//   - An idle queue takes the disk space of one cycle. A busy queue takes two cycles more than its entries need.
package queue
