// Package burst tests that a leader in a small container survives a burst of starts, or a crowd of small things. Each case runs in a process of its own, which is told
// that limit and reports its peak of resident memory. So the tests need no right to make a cgroup.
// The race detector multiplies the memory, so a build with it measures no peak.
package burst
