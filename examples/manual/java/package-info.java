/** The Java code that the guides show. Manual runs it, and prints ../output.txt. */
@pawl.Edition(2)
package manual;
