// Package spawn starts processes, for tests, soaks, benchmarks and pawl chaos. Tests use it
// through package rig. It ends only processes that it has started.
//
// A [Process] is another program with all the processes that it starts: the command pawl, built
// for the run, or an application for which npm or pip has installed the dependencies.
// Applications end their start-up with a line on standard output,
//
//	ready {"pid":4711,"app":40001,"runtime":40002}
//
// so that the caller learns their ports and process ids.
//
// A [Child] is this program again, in one of the roles that it gives to [Main]: one that is
// killed during its work, that hangs, or that is at the other end of a connection.
//
//	func main() { // or TestMain
//		spawn.Main(spawn.Roles{"count": count})
//		...
//	}
//
//	p, err := spawn.StartChild(spawn.Command(ctx, "count", dir))
//	for line := range p.Lines {
//		...
//	}
//	p.Kill()
//
// Parent and child exchange lines, over the standard input and output of the child. A child
// writes each line at once, so that a line that was read is a fact, whenever the child dies.
package spawn
