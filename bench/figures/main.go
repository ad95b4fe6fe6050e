// Command figures measures the tables of docs/performance.md, keeps the results in figures.json,
// and generates the tables of that page and of README.md from this file. Run it in the root of a
// checkout, with nothing else running:
//
//	go run ./bench/figures              the usual tables, in at most 10 minutes
//	go run ./bench/figures kafka mesh   only these
//	go run ./bench/figures --list       the names and commands
//	go run ./bench/figures --render     measures nothing, and writes the pages again
//
// A table whose measurement fails keeps its figures.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

// usualLimit bounds a run without names, builds included.
const usualLimit = 10 * time.Minute

func main() {
	list := flag.Bool("list", false, "print the names of the tables and their commands")
	render := flag.Bool("render", false, "write the pages from figures.json, without measuring")
	prepare := flag.Bool("build", false, "only compile the programs, so that a later run spends its time on measuring")
	quick := flag.Bool("quick", false, "try the commands for a moment each, print the tables, and change no file")
	flag.Parse()
	log.SetFlags(0)
	if *list {
		for _, t := range tables {
			fmt.Printf("%-11s %s%s\n", t.name, t.command, map[bool]string{true: "  (only by name)"}[t.byName])
		}
		return
	}
	results, err := load(".")
	switch {
	case err != nil:
		log.Fatalf("figures runs in the root of a checkout: %v", err)
	case *render:
		err = results.publish(".")
	case *prepare:
		for _, t := range tables {
			err = errors.Join(err, build(context.Background(), strings.Fields(t.command)))
		}
	default:
		err = renew(results, flag.Args(), *quick)
	}
	if err != nil {
		log.Fatal("figures: ", err)
	}
}

// renew measures the named tables, or the usual ones, and publishes each as soon as it is complete.
func renew(results results, names []string, quick bool) (failed error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for _, name := range names {
		if tableNamed(name) == nil {
			return fmt.Errorf("there is no table %q; --list prints the names", name)
		}
	}
	if len(names) == 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, usualLimit-stopPatience, errors.New("the time is over; name the table to measure it"))
		defer cancel()
	}
	for _, t := range tables {
		if !slices.Contains(names, t.name) && (len(names) > 0 || t.byName) {
			continue
		}
		begun := time.Now()
		r, err := t.measure(ctx, quick)
		if err != nil {
			log.Printf("%-11s failed", t.name)
			failed = errors.Join(failed, fmt.Errorf("%s keeps its figures: %w", t.name, err))
			continue
		}
		log.Printf("%-11s %3.0f s, %s", t.name, time.Since(begun).Seconds(), r.Machine)
		if results[t.name] = r; quick {
			fmt.Println(results.table(t))
		} else if err := results.publish("."); err != nil {
			return err
		}
	}
	return failed
}
