/** The Java code that the guides show. Manual runs it, and prints ../output.txt. */
@pawl.Edition(2)
@pawl.DefaultPolicy(patient = true, timeout = "10s")
package manual;
