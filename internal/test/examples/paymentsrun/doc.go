// Package paymentsrun tests examples/payments with Stripe's library against a stand-in for Stripe on loopback, and judges each
// order by the stand-in's ledger. It has only tests, which need the tag packages.
package paymentsrun
