// Package dunningrun tests examples/dunning in each of its languages: it plays the bank and the mail service, kills the
// server, and checks the books. It has only tests, which need the tag packages.
package dunningrun
