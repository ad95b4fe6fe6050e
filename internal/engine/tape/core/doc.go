// Package core has the rules of a log that several processes share. Any of them may append to it at any
// time, and nothing stops a process that was cut off and comes back. So what a frame is worth is decided by
// reading: every reader applies the same rules to the same frames, and comes to the same result.
//
//   - A claim begins a tenure. It counts only if it names the tenure that stands before it.
//   - The frames of a tenure are numbered. A frame counts if its tenure stands and its number is the next one.
//   - A frame that is there a second time is skipped. All others are void.
//   - A frame whose number is too high shows that frames were lost. The view says so until the next claim.
//
// The process whose tenure stands is the leader. It relies on a frame of its own only once it knows every
// frame before it: see [Writer.Stored].
//
// The package is pure: it neither reads nor writes, and knows no time. Package tape carries it out.
package core
