// Package doubts checks what follows an action that has ended in doubt, by the charges of a bank.
//
// The bank charges a card, answers 503, and refuses the retry. The programs set no policy, and try a second card after any error.
// TestRandomPrograms does so in runs, children, calls and methods, with crashes and an operator who asks the bank. Each debt must be paid once,
// and a program whose charges have undos must never stop. Run more programs with -programs, and one with -from SEED -programs 1.
package doubts
