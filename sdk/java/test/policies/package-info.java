@pawl.DefaultPolicy(attempts = 2)
package policies;
