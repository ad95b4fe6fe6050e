// Package access identifies the people that use /v1 and the console.
//
// A file lists them, one on each line, with name, role and token:
//
//	alice    operator  6f1c0d...
//	bo       viewer    91aa37...
//	sso      proxy     c40b7e...
//	carol    operator  -
//	*        monitor   -
//
// A request proves its sender by a token, or by the cookie of a login. A login proxy sends its own
// token, and the name of its user in a header. A line without a token ("-") is for such a user, and
// the name "*" stands for all users of the proxy that have no line.
//
// Hidden payloads are a role and not a flag of the server, so that one server has both kinds of readers. A proxy proves itself by a
// token and not by its address, which on loopback every process has. The routes for viewers are listed one by one (roles.go of
// package v1), since "every GET" would include the backup, and the connections that host actors.
package access

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// Role determines the rights of a person. The zero Role has none.
type Role string

// The roles.
const (
	Operator Role = "operator" // may do everything
	Viewer   Role = "viewer"   // may only read
	Monitor  Role = "monitor"  // may only read, and sees no inputs, results or state
	proxy    Role = "proxy"    // may name its user
)

// Person is the sender of a request. The holder of the application's own token has no name.
type Person struct {
	Name string `json:"name,omitempty"`
	Role Role   `json:"role"`
}

// digest is the hash of a secret. The time of a lookup by digest tells nothing about the secret.
type digest [sha256.Size]byte

func digestOf(secret string) digest { return sha256.Sum256([]byte(secret)) }

const shortestToken = 16

// people is the content of a file.
type people struct {
	byToken map[digest]Person
	roles   map[string]Role
}

// parse reads a file. Its errors do not quote the text, since a token may be in the wrong column.
func parse(text string) (people, error) {
	all := people{map[digest]Person{}, map[string]Role{}}
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || words[0][0] == '#' {
			continue
		}
		if len(words) != 3 {
			return people{}, fmt.Errorf("line %d has %d words: write NAME ROLE TOKEN", i+1, len(words))
		}
		p, token := Person{words[0], Role(words[1])}, words[2]
		switch {
		case p.Role != Operator && p.Role != Viewer && p.Role != Monitor && p.Role != proxy:
			return people{}, fmt.Errorf("line %d: the role must be operator, viewer, monitor or proxy", i+1)
		case all.roles[p.Name] != "" || all.byToken[digestOf(token)].Role != "":
			return people{}, fmt.Errorf("line %d: an earlier line has the same name or token", i+1)
		case token == "-":
		case len(token) < shortestToken:
			return people{}, fmt.Errorf("line %d: the token has fewer than %d characters: make one with openssl rand -hex 32", i+1, shortestToken)
		default:
			all.byToken[digestOf(token)] = p
		}
		all.roles[p.Name] = p.Role
	}
	return all, nil
}
