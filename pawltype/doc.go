// Package pawltype declares the types that package pawl shares with Pawl's engine: errors, statuses, erasures and the plan of a redo.
//
// Package pawl has an alias of each type that its functions name, so an application rarely imports this package. Look here
// for the fields and methods of those types.
package pawltype
