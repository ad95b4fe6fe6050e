package v1

import (
	"net/http"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/audit"
)

// The command line relies on more than /v1 promises to other clients, so it works only with a server that states its version. It
// asks GET /v1/health/live before its first request, since a server must not act on a request that it understands in part.
const (
	HeaderCommandVersion = "Pawl-Command-Version" // in the answer of that route
	CommandVersion       = "1"
	// CommandAgent is the User-Agent of the command line.
	CommandAgent = "pawl/" + CommandVersion
)

// checkCommand rejects a command line that states no version. Such a command names USER@HOST, and has the User-Agent of Go.
func checkCommand(r *http.Request) error {
	isCommand := r.Header.Get(HeaderVia) == audit.ViaCommand && strings.Contains(r.Header.Get(HeaderUser), "@")
	if !isCommand || !strings.HasPrefix(r.UserAgent(), "Go-http-client/") {
		return nil
	}
	return problem(CodeBadRequest, "this command is of an older release of Pawl, which cannot work with this server, and nothing was done: "+
		"install the pawl of the server's release. A tool of your own that sends the header Pawl-Via must set its own User-Agent")
}
