// Package evolution checks that actors lose no value when their code changes.
//
// A random program deploys releases of one actor type, which add a durable field, add a field to an argument and to stored values, rename a durable field
// without a declaration, move a value in Activate, or convert state to a new version. Releases run side by side, die, drain and are rolled back, with versions and without. Each sends deposits
// with the fields that it knows, some of them delayed. At the end a release that knows all forms is deployed, and a model outside of Pawl compares each value:
//
//	TestPrograms  each accepted deposit is booked once, with each field, on the balance of those before it; a read is right or is refused;
//	              and nothing waits while a release is up that can read it
//	TestMutants   with a deliberate fault, Pawl fails these checks; it needs the build tag mutants
//
// Run more programs with make sim-evolution, and one with -from SEED -programs 1.
package evolution
