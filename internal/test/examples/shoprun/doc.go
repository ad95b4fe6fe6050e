// Package shoprun runs examples/shop, in four languages on one pawl serve. Its processes are killed
// at random while it is open, and its books are checked afterwards.
//
//	customers (driver) -- HTTP --> Customer.buy  JavaScript (front.mjs)
//	                                 |  a nested call, once
//	                               Order.Place   Go, the SDK (order.go)
//	                                 |  a nested call, Once
//	                               Stock.sell    Java (Stock.java)
//	                                 |  a nested call, once
//	                               Payment.charge  Python (payment.py)
//	                                 |  a tail call of Order.Place
//	                               Shipment.Send   Go
//
// A customer without an answer repeats the same order until there is one. So every
// order is acknowledged in the end, and the books show that each is paid and shipped
// exactly once.
package shoprun
