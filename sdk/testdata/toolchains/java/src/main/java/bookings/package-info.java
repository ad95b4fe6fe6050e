@pawl.Edition(3)
@pawl.DefaultPolicy(timeout = "10s")
package bookings;
