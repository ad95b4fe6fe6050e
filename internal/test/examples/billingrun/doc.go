// Package billingrun runs examples/billing, kills it, and checks its invoices.
package billingrun
