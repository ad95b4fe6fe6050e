/** The Java code that the guides show. Manual runs it, and prints ../output.txt. */
@pawl.Edition(3)
@pawl.DefaultPolicy(timeout = "10s")
package manual;
