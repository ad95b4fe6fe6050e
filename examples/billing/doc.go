// Package billing is a shop with three services on three hosts: it receives orders,
// reserves stock, and sends invoices whose numbers have no gaps. Its hosts are killed
// repeatedly, and every order is processed exactly once.
//
//	orders ──▶ Stock ──▶ reservations ──▶ Billing ──▶ invoices ──▶ Mail ──▶ customers
//
// Read the files in this order: stock.go, billing.go and mail.go are the services,
// hosts.yaml connects them to the queues, and serve.go runs a host.
package billing
