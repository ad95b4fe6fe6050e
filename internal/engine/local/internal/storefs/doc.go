// Package storefs stands between the store of the embedded engine and the file system.
//
// [Guard] turns a failed write into a failure of the engine instead of the process, and holds disk space back for
// writes that must not fail. [OwnersFS] keeps the files private to their owner, and [Unflushed] skips the flushes of temporary data.
package storefs
