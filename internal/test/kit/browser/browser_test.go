//go:build packages

package browser

import (
	"strings"
	"testing"
)

func TestInputAndFaults(t *testing.T) {
	p := Open(t)
	p.Go(`data:text/html,<input value=old><button onclick="this.textContent = this.previousSibling.value; missing()">copy</button>`)
	p.Fill("input", "ne")
	p.Press("w", "Tab", "Enter")
	p.Click("button", "new")
	if faults := p.Faults(); len(faults) != 2 || !strings.Contains(faults[0], "missing is not defined") {
		t.Errorf("faults %q, want the exception of each click", faults)
	}
}
