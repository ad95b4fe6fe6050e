// Package slips is the analyzer of the command pawlvet. A slip is code in a workflow that can behave differently in a replay;
// sdk/conform/slips.txt lists the kinds.
//
// The analyzer starts at each function that reaches pawl.RegisterWorkflow, and follows its calls. A function value counts only where
// it is called, and Pawl calls only branches and clean-ups as a part of the workflow. So actions, undos, transactions and the methods
// of actors are never visited. A variable or field stands for all functions that its package assigns to it, and a method of the
// application's interface for all implementations in the package and its imports.
//
// Each exported function gets a fact with its slips, which an importing package reports at the call. The application consists of the
// main modules and the packages that import Pawl. Of other libraries only the calls of networks and databases count, since their
// clocks and maps seldom decide a result. The standard library and the usual clients are judged by a table.
package slips
