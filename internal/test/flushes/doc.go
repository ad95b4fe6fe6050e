// Package flushes counts the flushes that a program asks of the operating system, with strace. A flush takes 5 to 20 ms on
// macOS, so their number decides how long a first start, or a test, takes on a laptop.
package flushes
