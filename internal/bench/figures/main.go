// Command figures measures the tables of docs/performance.md, keeps the results in figures.json,
// and generates the tables of that page and of README.md from this file. Run it in the root of a
// checkout, with nothing else running:
//
//	go run ./internal/bench/figures              all tables
//	go run ./internal/bench/figures kafka long   only these
//	go run ./internal/bench/figures --list       the names, durations and commands
//	go run ./internal/bench/figures --quick      installs the other systems, tries each command, and changes no page
//	go run ./internal/bench/figures --render     measures nothing, and writes the pages again
//
// Each figure is the median of three runs, unless its table says that it has a single run. A table whose measurement
// fails keeps its figures, and the pages name the commit of those.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

func main() {
	list := flag.Bool("list", false, "print the names of the tables and their commands")
	render := flag.Bool("render", false, "write the pages from figures.json, without measuring")
	prepare := flag.Bool("build", false, "only compile the programs, so that a later run spends its time on measuring")
	quick := flag.Bool("quick", false, "try the commands for a moment each, print the tables, and change no file")
	flag.Parse()
	log.SetFlags(0)
	if *list {
		for _, t := range tables {
			fmt.Printf("%-11s %4d s  %s\n", t.name, t.seconds, t.command)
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

// renew measures the named tables, or all, and publishes each as soon as it is complete.
func renew(results results, names []string, quick bool) (failed error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	selected, err := tablesNamed(names)
	if err != nil {
		return err
	}
	commit, err := currentCommit(ctx)
	if err != nil {
		return err
	}
	for _, t := range selected {
		begun := time.Now()
		measured, err := measure(ctx, t, quick)
		if ctx.Err() != nil {
			return errors.Join(failed, context.Cause(ctx))
		}
		if err != nil {
			log.Printf("%-11s failed: %v", t.name, err)
			failed = errors.Join(failed, fmt.Errorf("%s has failed, and keeps its figures", t.name))
			continue
		}
		log.Printf("%-11s %3.0f s, %s", t.name, time.Since(begun).Seconds(), measured.Machine)
		measured.Commit = commit
		if results[t.name] = measured; quick {
			fmt.Println(results.table(t))
		} else {
			failed = errors.Join(failed, results.publish("."))
		}
	}
	return failed
}
