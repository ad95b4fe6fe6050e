/** The Java code that the guides show. Manual runs it, and prints ../output.txt. */
@pawl.DefaultPolicy(timeout = "10s")
package manual;
