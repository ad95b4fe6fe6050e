// Command replicated copies a queue over three hosts, each a process on this machine. It kills the master in the
// middle of its appends, lets another host take over, starts the master again, and checks all three copies:
//
//	go run ./examples/replicated
//
// host.go is the program of a host, and hosts.yaml its configuration. The other files are the demonstration.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"time"
)

func main() {
	total := flag.Int("messages", 10_000, "number of messages; the master is killed after half of them")
	host := flag.String("host", "", "run only this host of ./hosts.yaml, until standard input ends")
	flag.Parse()
	if err := run(*host, *total); err != nil {
		fmt.Fprintln(os.Stderr, "replicated:", err)
		os.Exit(1)
	}
}

func run(host string, total int) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if host != "" {
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin) // an error ends the input too
			stop()
		}()
		return runHost(ctx, configName, host, total, os.Stdout)
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	return demonstrate(ctx, program, total, os.Stdout)
}
