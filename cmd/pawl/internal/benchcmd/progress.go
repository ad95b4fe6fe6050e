package benchcmd

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

// progressBar shows how far a benchmark is: as a bar on a terminal, and else as a line now and then.
type progressBar struct {
	out      io.Writer
	terminal bool
	last     time.Time
}

func (c *commands) progress() *progressBar {
	return &progressBar{out: c.Errs, terminal: cli.MovesCursor(c.Errs), last: time.Now()}
}

func (b *progressBar) show(what string, done float64, ops int64) {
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

func (b *progressBar) end() {
	if b.terminal {
		fmt.Fprint(b.out, "\r\x1b[K")
	}
}
