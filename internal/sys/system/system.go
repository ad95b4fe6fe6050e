// Package system hides the differences between operating systems in processes and
// connections: a group of processes that end together, a process that pauses, the error of a
// port at which nobody listens. The files ending in _unix and _windows each hold all of it
// for their systems. The differences in files are in package queue, see its function OS.
package system
