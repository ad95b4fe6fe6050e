package pawltest

import (
	"fmt"
	"math"
	"runtime/debug"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

// Option is an option of [Run] and [Explore].
type Option interface{ option(*config) }

type optionFunc func(*config)

func (f optionFunc) option(c *config) { f(c) }

// config holds the options.
type config struct {
	app         pawl.Config
	seed        uint64
	failures    int
	cancels     int
	lostAnswers int
	schedules   int
	within      time.Duration
	keep        bool // keep instances in memory after an outcome
	rests       bool
	explores    bool // it is that of Explore
}

// defaultWithin returns the default of [Within]. In Pawl's own modules only the count bounds an exploration, so that a
// busy machine runs the same schedules as an idle one.
func defaultWithin() time.Duration {
	if build, ok := debug.ReadBuildInfo(); ok && strings.HasPrefix(build.Main.Path+"/", "github.com/pawl-go/pawl/") {
		return math.MaxInt64
	}
	return time.Minute
}

func newConfig(opts []Option, short bool) (config, error) {
	c := config{seed: 1, failures: 2, schedules: 2000, within: defaultWithin()}
	if short {
		c.failures = 1
	}
	for _, o := range opts {
		o.option(&c)
	}
	switch {
	case c.failures < 0:
		return c, fmt.Errorf("Failures(%d): it is negative", c.failures)
	case c.cancels < 0:
		return c, fmt.Errorf("Cancels(%d): it is negative", c.cancels)
	case c.lostAnswers < 0:
		return c, fmt.Errorf("LostAnswers(%d): it is negative", c.lostAnswers)
	case c.schedules <= 0:
		return c, fmt.Errorf("Schedules(%d): it is not positive", c.schedules)
	case c.within <= 0:
		return c, fmt.Errorf("Within(%v): it is not positive", c.within)
	}
	if c.app.App == "" {
		c.app.App = "pawltest"
	}
	return c, nil
}

// Failures sets the maximum number of crashes in one run of [Explore]. The default is 2, or 1 with go test -short.
func Failures(n int) Option { return optionFunc(func(c *config) { c.failures = n }) }

// Schedules limits how many times [Explore] runs the scenario. The default is 2,000.
func Schedules(n int) Option { return optionFunc(func(c *config) { c.schedules = n }) }

// Within limits the real time that [Explore] takes: after d it starts no further run. The default is one minute.
func Within(d time.Duration) Option { return optionFunc(func(c *config) { c.within = d }) }

// Seed selects the order in which ready goroutines continue. Default 1. A run with
// the same seed and the same failures is the same run.
func Seed(n uint64) Option { return optionFunc(func(c *config) { c.seed = n }) }

// Config sets the pawl.Config of the apps behind [World.Host] and [World.Context], for example a codec or limits. The
// world sets the worker's name. Without a Logger, warnings are shown only if the test fails.
func Config(cfg pawl.Config) Option { return optionFunc(func(c *config) { c.app = cfg }) }

// KeepInstances keeps actors in memory between methods, as production does. By default [Run] drops them after each
// method, so that a test notices state in an ordinary (in-memory) field, and [Explore] tests both ways.
func KeepInstances() Option { return optionFunc(func(c *config) { c.keep = true }) }

// Rests makes a method leave memory whenever its action waits for a retry or a limit, and run again afterwards.
// Production does that only while more than 1,000 actions wait (see [pawl.Act]), so use Rests to test that case.
func Rests() Option { return optionFunc(func(c *config) { c.rests = true }) }
