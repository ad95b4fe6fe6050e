// Package operators tests the texts that an operator reads: the reports of pawl problems, and the errors of opening and operating an
// engine. Its tests write reports.txt and engines.txt in internal/test/messages.
package operators
