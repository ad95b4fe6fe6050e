@pawl.DefaultPolicy(timeout = "10s")
package bookings;
