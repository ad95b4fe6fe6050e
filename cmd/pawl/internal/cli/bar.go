package cli

import (
	"fmt"
	"io"
	"time"
)

// Bar shows the progress of a command on a terminal; without one it shows nothing.
type Bar struct {
	Out  io.Writer // nil: there is no terminal
	last time.Time
}

// Bar returns a bar on standard error.
func (c *CLI) Bar() *Bar {
	if MovesCursor(c.Errs) {
		return &Bar{Out: c.Errs}
	}
	return &Bar{}
}

// due reports whether it is time to show the progress again.
func (b *Bar) due() bool {
	if b.Out == nil || time.Since(b.last) < 100*time.Millisecond {
		return false
	}
	b.last = time.Now()
	return true
}

// Show shows the progress as a percentage.
func (b *Bar) Show(what string, done, total int64) {
	if total > 0 && b.due() {
		_, _ = fmt.Fprintf(b.Out, "\r\x1b[K%s %3d%%", what, done*100/total)
	}
}

// Count shows the progress of work whose total is not known.
func (b *Bar) Count(what string, n int64) {
	if b.due() {
		_, _ = fmt.Fprintf(b.Out, "\r\x1b[K%s %d", what, n)
	}
}

// End removes the bar.
func (b *Bar) End() {
	if b.Out != nil {
		_, _ = fmt.Fprint(b.Out, "\r\x1b[K")
	}
}
