package dispatch

import "github.com/pawl-go/pawl/engine"

// KeyOwner names the data of an application in the rows of pawl_transactions. Two applications with one name have different
// owners, and a restore keeps the owner.
func KeyOwner(s engine.Session) string { return s.Origin().Derive("key owner").String()[:ownerLength] }

// ownerLength keeps the name short, since each run of a method in another language carries it.
const ownerLength = 10
