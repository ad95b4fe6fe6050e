// Package counter has the benchmarks of the command pawl bench, which users run on their own machines. Both measure the
// durable counter, through the public SDK: add to the counter of a key, and return the new value.
//
//   - [Call] measures it in one process, compared with a bare probe of the same job.
//   - [Serve] measures it in a worker behind pawl serve, compared with one process.
//
// The benchmarks for contributors, in internal/bench, use the same [Counter] and its [Caller]. They are not part of the command.
package counter
