@pawl.Edition(2)
package editions;
