// Package login has the login for the consoles that tests mount.
package login

import (
	"net/http"

	"github.com/pawl-go/pawl"
)

// Anyone admits every request as that of an operator without a name, like the holder of the application's token.
var Anyone = pawl.WithLogin(func(*http.Request) (name, role string) { return "", "operator" })
