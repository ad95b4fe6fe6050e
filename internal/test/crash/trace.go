package crash

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec/check"
)

// CheckTrace checks the trace in Job.Trace, with the events of all lives of the job and
// of its audits, against the semantics. Call it after all of them have ended.
func (j Job) CheckTrace() (*check.Report, error) {
	r, err := check.File(j.Trace, check.Options{Settled: true})
	if err != nil {
		return &r, fmt.Errorf("%s: %w", j.Trace, err)
	}
	return &r, nil
}
