// Command pawlvet reports code in workflows that can behave differently in a replay: clocks, random values, UUIDs, timers, goroutines,
// the order of maps, and calls of networks and databases. Each finding says what to write instead.
//
//	go mod edit -tool github.com/pawl-go/pawl/cmd/pawlvet && go mod tidy
//	go tool pawlvet ./...
//
// It also runs under go vet, which caches the results for unchanged packages:
//
//	go vet -vettool="$(go tool -n pawlvet)" ./...
//
// It checks the functions that reach pawl.RegisterWorkflow, and the functions that these call, so include the package that registers.
// Actions, undos, transactions and the methods of actors may do all of these things, and are not checked. A comment with a reason, on the line or on the line above, silences
// a finding. At a call, it silences all findings of that call:
//
//	began := time.Now() //pawl:ignore only for the log
//
// It does not follow reflection, or an interface whose implementation is outside the calling package and its imports.
package main

import (
	"golang.org/x/tools/go/analysis/singlechecker"

	"github.com/pawl-go/pawl/internal/devtools/slips"
)

func main() { singlechecker.Main(slips.Analyzer) }
