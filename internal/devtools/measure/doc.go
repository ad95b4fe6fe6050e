// Package measure is used by all benchmarks: it has a load of clients with its
// latencies ([Load]), processor time and allocations, a bare mapped log for comparison
// ([Log], [Flushes], [Probe]), and the [Report] that every job prints.
//
// A single figure has little meaning: machines, disks and their other loads differ, and
// change by the minute. So each report contains the figures of a bare log in the same
// directory in the same run. Compare the ratios to these.
package measure
