// Package duty decides when a process uses the servers of a shared engine. It is pure: events and the time come in,
// and a [Plan] goes out. It never decides a claim, so a wrong plan costs time or connections, and no data.
//
// The leader ranks all processes ([Applicant]), and sends each of them bulletins with its newest frame. The *heirs* are
// the first candidates by rank, and pass on what they know. The rules are:
//
//  1. The first two processes by rank, the standbys, follow the log. So does every process whose leader sends no bulletins.
//  2. Any other process stays away from the servers while it hears of new frames.
//  3. When the leader falls silent, the process asks the heirs. If none of them reads the log, it also looks up the
//     leader's address on the shelf.
//  4. If the silence lasts, the process visits the log, and the lower its rank the sooner. A visit ends when a leader
//     works, or when the visitor cannot help.
//  5. A process remembers its newest frame until the next leader's claim includes that frame. Otherwise it visits the
//     log, which may have lost its end.
package duty
