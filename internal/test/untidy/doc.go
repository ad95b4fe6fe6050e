// Package untidy checks the stored runs that do not fit their own code, since editions 1 and 2 let a run continue over such a difference.
package untidy
