// Package auctionsrun tests examples/auctions from outside: its two releases are child processes, which are killed with -9.
package auctionsrun
