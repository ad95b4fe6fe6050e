// Command shipping runs the container shipping application while pawl chaos kills its nodes.
//
//	shipping watch      a failure every few seconds, and a page that shows it
//	shipping evaluate   the failures of the paper's evaluation, in sittings that are kept by seed
//	shipping publish    writes the results of those into docs/reference/evaluation.md
//
// The first two write a plan (site.go), whose processes are pawl serve and these:
//
//	shipping worker     a replica of booking, voyages or depots
//	shipping simulate   the simulators, the audit and the page
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

var commands = map[string]func(ctx context.Context, args []string) error{
	"watch": watch, "evaluate": evaluate, "publish": publish, "worker": component, "simulate": simulate,
}

func main() {
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: shipping watch|evaluate|publish|worker|simulate [-h]")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := commands[os.Args[1]](ctx, os.Args[2:])
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "shipping:", err)
		os.Exit(1)
	}
}
