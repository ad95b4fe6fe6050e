// Package conformance runs KAR's published clients, unchanged, and checks both sides of
// the wire protocol against them: kar-sdk 1.3.10 for JavaScript, called the SDK below,
// kar 1.3.5 for Python, and kar-runtime-liberty 1.3.10 for Java.
//
// Directory js has two applications on the SDK: actors.js, with the actors and the
// service that the cases call, and suite.js, which runs the cases, one for each
// function of the SDK. They report events to a witness in the Go test, which survives
// the processes that a test kills. Comments mark cases that allow for a defect of the
// SDK. Directory python has one application, app.py, with its actor, its service and
// its cases. Directory java has the same for Open Liberty, which the test unpacks.
//
// In application_test.go the tests take the role of the runtime: they pin the SDK's
// answers and requests. In suite_test.go they run the cases on pawl run, in one process
// and across processes, and kill either process of a pair. Those in defects_test.go
// show that Pawl does not have KAR's defects (see the table in docs/reference/sidecar.md). Those
// in faults_test.go kill and suspend the server, runtimes and applications, and check
// the engine's trace against the semantics (internal/spec/check).
//
// In hosts_test.go the cases for JavaScript and Python run on three hosts, on real Kafka and Redis, and
// on PostgreSQL.
package conformance
