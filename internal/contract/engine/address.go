package engine

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var (
	hostAndPort = regexp.MustCompile(`^(?:pawl:)?((?:[\w.-]*|\[[\w:.%]+\]):\d{2,5}(?:,(?:[\w.-]+|\[[\w:.%]+\]):\d+)*)(?:[/?].*)?$`)
	bareHost    = regexp.MustCompile(`^(?:localhost|\d{1,3}(?:\.\d{1,3}){3})$`)
	foreignForm = regexp.MustCompile(`^(?i:jdbc:|r2dbc:|postgres(?:ql)?\+\w+:|\s*[a-z][\w ]*=|[^/\\]*@[\w.-]+:\d|[^/\\:]{2,}:[^/\\]*@)`)
	wellFormed  = regexp.MustCompile(`^[A-Za-z][A-Za-z\d+.-]*://`)
	lacksColon  = regexp.MustCompile(`^(?:https?|pawl|postgres(?:ql)?|kafka)//`)
	unexpanded  = regexp.MustCompile(`^(?:~(?:$|[/\\])|\$[{(A-Z]|%\w+%)`)
)

// Mistyped returns an error that shows the right form if the name of an engine is an address in a
// form that Pawl does not read, and so must not be taken for a directory. The error quotes no password.
func Mistyped(name string) error {
	const odd = "; for a directory of that name, write local:NAME"
	host := bareHost.FindString(name)
	if m := hostAndPort.FindStringSubmatch(name); m != nil {
		host = m[1]
	}
	switch {
	case strings.HasPrefix(name, "local:") || strings.HasPrefix(name, "unix:") || strings.HasPrefix(name, "pawltest:"):
		return nil
	case host != "":
		if host[0] == ':' {
			host = "127.0.0.1" + host
		}
		return fmt.Errorf("the address %s has no scheme: write pawl://%[1]s for pawl serve, or postgres://USER@%[1]s/DATABASE%s", host, odd)
	case foreignForm.MatchString(name) && !strings.HasPrefix(name, "pawl:"):
		return errors.New("the engine is named by a connection string that Pawl does not read: write postgres://USER:PASSWORD@HOST:5432/DATABASE" + odd)
	case !wellFormed.MatchString(name) && strings.Contains(name, "://") || lacksColon.MatchString(name):
		return errors.New("the URL of the engine is malformed: begin it with pawl://, postgres:// or kafka://, without quotes or spaces" + odd)
	case unexpanded.MatchString(name):
		return fmt.Errorf("no shell has expanded the %q in the name of the engine: write the value itself%s", name[:1], odd)
	}
	return nil
}
