// Package flights is an airline with failures: twenty thousand real flights over 224
// airports, each flight and each airport an actor, in a program that is killed with -9
// repeatedly.
//
// A flight is one invocation: a chain of tail calls from actor to actor. Each step
// commits its writes together with the request for the next step, so each happens
// exactly once, whenever the program dies:
//
//	Flight.Depart -> origin's Airport.Departed -> Flight.Fly -> destination's Airport.Arrived -> Flight.Done
//	                                                 |
//	                                                 +- nested, Once: destination's Airport.Clear
package flights
