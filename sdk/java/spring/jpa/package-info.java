/** The tests cover the rules of edition 1 too. This declaration hides that of the application. */
@pawl.Edition(1)
package orders;
