package main

import "fmt"

// figure is the result of one period. Measures that it does not have are zero.
type figure struct {
	PerS      float64 `json:"ops_per_s"`
	Lead      float64 `json:"ops_ratio,omitempty"`      // of another system: the rate of the first side, divided by its own
	ToFirst   float64 `json:"ratio_to_first,omitempty"` // the rate, divided by that of the first period
	ToPlain   float64 `json:"ratio_to_plain,omitempty"` // with encryption: the rate, divided by that of the first side
	P50       float64 `json:"p50_us"`
	P99       float64 `json:"p99_us"`                     // like P50, of the first load
	SecondP99 float64 `json:"p99_us_of_second,omitempty"` // of the second load: the documents of mixed
	Slowest   float64 `json:"max_us"`                     // of all loads
	CPU       float64 `json:"cpu_us_per_op,omitempty"`    // of the worker and of all servers
	WorkerCPU float64 `json:"cpu_us_of_worker,omitempty"` // with its children
	WAL       float64 `json:"ratio_of_wal,omitempty"`     // bytes for each byte of payload
	RunWAL    float64 `json:"wal_bytes,omitempty"`        // for each run
	Size      float64 `json:"size_mib,omitempty"`         // of the database or the directory
	Peak      float64 `json:"peak_mib,omitempty"`         // of the worker with its children, since their start
}

// compare notes the ratio to the figure of the first side, which is empty while that side runs.
func (f *figure) compare(s side, first figure) {
	if s.isPeer {
		f.Lead = first.PerS / f.PerS
	} else if s.name == "encrypted" && first.PerS > 0 {
		f.ToPlain = f.PerS / first.PerS
	}
}

func (f figure) String() string {
	text := fmt.Sprintf("%8.1f runs/s  p50 %6.1f ms  p99 %5.0f ms  slowest %5.0f ms  CPU %6.2f ms (worker %6.2f)  WAL/payload %5.2f  WAL/run %6.1f kB  size %5.0f MiB  peak %4.0f MiB",
		f.PerS, f.P50/1e3, f.P99/1e3, f.Slowest/1e3, f.CPU/1e3, f.WorkerCPU/1e3, f.WAL, f.RunWAL/1e3, f.Size, f.Peak)
	if f.SecondP99 > 0 {
		text += fmt.Sprintf("  p99 of documents %.0f ms", f.SecondP99/1e3)
	}
	if f.ToFirst > 0 {
		text += fmt.Sprintf("  %.2f of the first period", f.ToFirst)
	}
	if f.ToPlain > 0 {
		text += fmt.Sprintf("  %.2f of the plain rate", f.ToPlain)
	}
	if f.Lead > 0 {
		text += fmt.Sprintf("  Pawl's lead %.2f", f.Lead)
	}
	return text
}
