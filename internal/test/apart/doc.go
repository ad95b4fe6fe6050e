// Package apart deploys a shop as hosting platforms do: each process reaches PostgreSQL, and may reach no other process. It judges by the
// world outside. Each action writes a line into a ledger, and each order must be answered in time and have each of its five effects once.
// Only a process that the scene has killed or paused may leave an action to be repeated.
//
//	network  each process has                                                 like
//	open     the same loopback                                                one machine, or Kubernetes without policies
//	walled   a link to the database; packets for other processes are dropped  isolated containers, a tunnel, a network policy
//	socket   its own loopback, and the Unix socket of the database            a proxy beside each container
//
// The test binary runs itself again for each scene, in new namespaces with a PostgreSQL of their own. So a scene changes nothing in the
// machine's network, and leaves no process behind. That needs Linux, the programs unshare, nsenter and ip, and either root or the right to make
// user namespaces. Elsewhere the tests are skipped.
//
//	go test -tags systems ./internal/test/apart -run TestScenes/walled/rolling
//	go test -tags systems ./internal/test/apart -run TestBadDays/failover -routed
//	go test -tags packages ./internal/test/apart -run TestLanguages/socket/java
//	go test -tags systems ./internal/test/apart -v -run TestSpeed -speed 12s
//
// A scene that fails keeps its ledger and all logs, and names their directory; -keep does so for each scene. With -routed the walled network
// forwards packets, which shows whether a failure needs the relay; no-relay, reader, front-first and check-first need the wall, and then fail.
//
// The shop in Go is a role of the test binary, and the other shops are in testdata. A shop takes one order on each connection to its Unix socket:
//
//	ID BYTES GATE
//
// Each action returns BYTES of text. Unless GATE is "-", the charge waits until the file with that name exists. The answer is a line with the sum of
// the lengths of the results, or with an error. At SIGTERM a shop answers its open orders, and then closes Pawl.
package apart
