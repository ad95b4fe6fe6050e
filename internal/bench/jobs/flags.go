package main

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
)

// flags declares the flags of a job, each with the check of its value.
type flags struct {
	*flag.FlagSet

	progress func(what string, done float64, ops int64)
	pawl     *string // the path of the command pawl; nil if the job needs none
	checks   []func() error
}

var durabilities = []string{measure.Process, measure.Disk}

func (f *flags) parse(args []string) error {
	if err := f.Parse(args); err != nil {
		return err
	}
	if f.NArg() > 0 {
		return fmt.Errorf("%s takes only flags, not %q", f.Name(), f.Arg(0))
	}
	var failures []error
	for _, check := range f.checks {
		failures = append(failures, check())
	}
	return errors.Join(failures...)
}

// require makes parse fail with a message, unless the values of the flags meet a condition.
func (f *flags) require(holds func() bool, message string) {
	f.checks = append(f.checks, func() error {
		if holds() {
			return nil
		}
		return errors.New(message)
	})
}

func (f *flags) count(p *int, name string, value int, usage string) {
	f.IntVar(p, name, value, usage)
	f.require(func() bool { return *p >= 1 }, "--"+name+" is at least 1")
}

func (f *flags) period(p *time.Duration, name string, value time.Duration, usage string) {
	f.DurationVar(p, name, value, usage)
	f.require(func() bool { return *p > 0 }, "--"+name+" is longer than 0s")
}

func (f *flags) rounds(n *int, length *time.Duration, defaultN int, defaultLength time.Duration) {
	f.count(n, "rounds", defaultN, "rounds of each job, in which all sides take turns; medians are shown")
	f.period(length, "duration", defaultLength, "length of a round of one side")
}

func (f *flags) dir(p *string) {
	f.StringVar(p, "dir", "", "where the data go; default: the system's temporary directory")
}

func (f *flags) durability(p *string) {
	f.StringVar(p, "durability", measure.Process, "process or disk")
	f.require(func() bool { return slices.Contains(durabilities, *p) }, "--durability is process or disk")
}

func (f *flags) command(p *string) {
	f.pawl = p
	f.StringVar(p, "pawl", "", "`path` of the command pawl; default: build it from this checkout")
}

// someOf declares a list of words, which selects all by default.
func (f *flags) someOf(p *[]string, name string, all []string, usage string) {
	list(f, p, name, all, usage, func(word string) (string, error) {
		if !slices.Contains(all, word) {
			return "", fmt.Errorf("it is one of %s", strings.Join(all, ", "))
		}
		return word, nil
	})
}

func (f *flags) counts(p *[]int, name string, value []int, usage string) {
	list(f, p, name, value, usage, func(word string) (int, error) {
		if n, err := strconv.Atoi(word); err == nil && n >= 1 {
			return n, nil
		}
		return 0, errors.New("it is a number of at least 1")
	})
}

// list declares a flag that takes values with commas between them, and may be repeated.
func list[T any](f *flags, p *[]T, name string, value []T, usage string, parse func(string) (T, error)) {
	var given []T
	*p = value
	f.Func(name, fmt.Sprintf("%s, with commas (default %v)", usage, value), func(words string) error {
		for word := range strings.SplitSeq(words, ",") {
			v, err := parse(word)
			if err != nil {
				return err
			}
			given = append(given, v)
		}
		*p = given
		return nil
	})
}

func (f *flags) isSet(name string) (set bool) {
	f.Visit(func(given *flag.Flag) { set = set || given.Name == name })
	return set
}
