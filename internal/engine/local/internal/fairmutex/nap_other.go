//go:build !linux

package fairmutex

import "time"

// sleep spins while n is asleep: Go has no raw system call to sleep on these systems.
func (n *napper) sleep(time.Duration) {
	for i := 0; i < spins && n.asleep.Load() == 1; i++ {
	}
}

func (n *napper) interrupt() {}
