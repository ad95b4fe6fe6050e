// Package flightsrun runs examples/flights and kills it. [Run] runs the airline as a child
// process through the kills. [Audit] then computes the sums from the file again, and compares
// them with the actors, by airport and by flight.
package flightsrun
