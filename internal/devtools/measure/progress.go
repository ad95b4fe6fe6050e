package measure

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// Bar shows how far a benchmark is: as a bar on a terminal, and else as a line now and then.
type Bar struct {
	out      io.Writer
	terminal bool
	last     time.Time
}

// NewBar returns a Bar that writes to out. If out is a terminal, the bar moves its cursor.
func NewBar(out io.Writer, terminal bool) *Bar {
	return &Bar{out: out, terminal: terminal, last: time.Now()}
}

// Show reports the current measurement, its progress from 0 to 1, and the number of its operations.
func (b *Bar) Show(what string, done float64, ops int64) {
	const width, barEvery, lineEvery = 30, 100 * time.Millisecond, 10 * time.Second
	switch since := time.Since(b.last); {
	case b.terminal && since >= barEvery:
		full := min(width, int(done*width))
		fmt.Fprintf(b.out, "\r\x1b[K%-26s [%s%s] %3.0f%%  %d", what,
			strings.Repeat("#", full), strings.Repeat(".", width-full), done*100, ops)
	case since >= lineEvery:
		fmt.Fprintf(b.out, "%s: %.0f%%\n", what, done*100)
	default:
		return
	}
	b.last = time.Now()
}

// End erases the bar.
func (b *Bar) End() {
	if b.terminal {
		fmt.Fprint(b.out, "\r\x1b[K")
	}
}
