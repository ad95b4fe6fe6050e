package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// countedReader counts the bytes that are read from it.
type countedReader struct {
	io.Reader
	n int
}

func (r *countedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.n += n
	return n, err
}

// The request that settles has the planned keys beside the file, so it is larger than that of the plan.
func TestAFileThatPassesItsPlanIsSettled(t *testing.T) {
	const largest, wires = 3_194_880, 20
	p := openPayrolls(t, freshEngine(t), expiring)
	for i := range wires {
		p.start(fmt.Sprint("p", i), wages{Wires: 1})
	}
	p.reaches(fmt.Sprintf(`parked +%d +payroll`, wires), "problems")
	file := "key,finding,value,seen,note\n"
	for _, row := range p.export("--workflow", "payroll") {
		file += fmt.Sprintf("%s,happened,wired,%s,\n", row[0], row[8])
	}
	settle := func(in io.Reader, flags ...string) (string, v1.Exit) {
		var out bytes.Buffer
		exit := run(t.Context(), append([]string{"--engine", p.url, "runs", "settle", "--csv", "-"}, flags...), in, &out, &out)
		return out.String(), exit
	}
	padded := func(size int) io.Reader {
		return strings.NewReader(file + ",,,," + strings.Repeat("x", size-len(file)-4))
	}

	huge := &countedReader{Reader: io.LimitReader(rand.Reader, 300<<20)}
	for _, in := range []io.Reader{padded(largest + 1), huge} {
		if out, exit := settle(in, "--dry-run"); exit != v1.ExitRefused || !strings.Contains(out, "divide") || huge.n > 2*largest {
			t.Errorf("a file that is too large: exit %d after %d bytes: %.300s", exit, huge.n, out)
		}
	}
	if out, exit := settle(padded(largest-100), "--yes"); exit != v1.ExitDone || !strings.Contains(out, fmt.Sprintf("\n%d settled", wires)) {
		t.Errorf("a file that just fits: exit %d: %.300s", exit, out)
	}
}
