// Command releases is one small application in three releases, which can run at the
// same time: a shop whose orders take pieces from a stock. A release is a build tag:
//
//	go build -o first  ./examples/releases
//	go build -o second -tags second ./examples/releases
//	go build -o third  -tags third  ./examples/releases
//
// Each is a replica: it joins the engine in its argument, for example
//
//	pawl serve --app releases &
//	./first pawl:./data &
//
// The first release calls [Stock.Take], and stores the customer's wish in a cell
// "note". In the third the method is Reserve and the cell "wish". The second knows both
// names of both, and uses the old ones, so that it can run with either: so a name can
// change while every replica can always read the data of the others. docs/guides/upgrades.md
// explains the procedure, and the tests here check it.
package main
