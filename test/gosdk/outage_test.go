package gosdk

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// BenchmarkOutage lets the actions of many invocations fail, each about once a minute. It reports
// the memory of the process, and the p99 of a quiet actor before and during the outage.
func BenchmarkOutage(b *testing.B) {
	for _, n := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var tries atomic.Int64
			charge := func(ctx context.Context) (string, error) {
				return pawl.Act(ctx, "charge", func(context.Context) (string, error) {
					if k := tries.Add(1); k <= int64(n) { // the second tries are spread over a minute
						return "", pawl.RetryAfter(errBusy, time.Duration(k)*time.Minute/time.Duration(n))
					}
					return "", pawl.RetryAfter(errBusy, time.Minute)
				})
			}
			_, ctx := openIn(b, b.TempDir(), pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
				pawl.Register[counter](app)
				pawl.RegisterFunc(app, func(string) *job { return &job{charge} })
			})
			before := quietP99(ctx, b)
			for i := range n {
				if err := pawl.Tell(ctx, pawl.Actor[*job](strconv.Itoa(i)), (*job).Run, pawl.None{}); err != nil {
					b.Fatal(err)
				}
			}
			for tries.Load() < int64(n+n/10) {
				time.Sleep(10 * time.Millisecond) //nolint:forbidigo // the outage takes real time
			}
			during := quietP99(ctx, b)
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			b.ReportMetric(float64(m.Sys-m.HeapReleased)/(1<<20), "MiB")
			debug.FreeOSMemory()
			runtime.ReadMemStats(&m)
			b.ReportMetric(float64(m.HeapAlloc+m.StackInuse)/(1<<20), "live-MiB")
			b.ReportMetric(float64(runtime.NumGoroutine()), "goroutines")
			b.ReportMetric(float64(before.Microseconds()), "p99-us-before")
			b.ReportMetric(float64(during.Microseconds()), "p99-us-during")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// quietP99 calls an actor every millisecond, 5,000 times.
func quietP99(ctx context.Context, b *testing.B) time.Duration {
	took := make([]time.Duration, 5000)
	for i := range took {
		time.Sleep(time.Millisecond) //nolint:forbidigo // the pace of the calls
		began := time.Now()          //nolint:forbidigo // it is measured
		if _, err := pawl.Call(ctx, pawl.Actor[*counter]("quiet"), (*counter).Add, 1); err != nil {
			b.Fatal(err)
		}
		took[i] = time.Since(began) //nolint:forbidigo // it is measured
	}
	slices.Sort(took)
	return took[len(took)*99/100]
}
