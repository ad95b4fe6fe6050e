// Package billing is a shop with two services between three queues: it receives orders,
// reserves stock, and sends invoices whose numbers have no gaps. Its process is killed
// repeatedly, and every order is processed exactly once.
//
//	orders ──▶ Stock ──▶ reservations ──▶ Billing ──▶ invoices
//
// Read the files in this order: stock.go and billing.go are the services, and serve.go
// connects them to the queues.
package billing
