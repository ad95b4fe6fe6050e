// Package lives leads random workflows through releases, roll-backs and repairs, and judges them by the world outside.
//
// [Generate] makes a [Life]: the code of one run in four releases, and the acts of its operator. A player (see the folder
// players) runs that code with the real SDK of its language, and sends each effect to a [World]. The world knows debts,
// servers, locks, approvals and idempotency keys, and none of Pawl's names or records.
//
// ../README.md has the rules and the commands.
package lives
