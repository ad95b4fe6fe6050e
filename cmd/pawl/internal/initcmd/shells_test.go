package initcmd

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

var (
	// onlyPOSIX matches the commands that Windows PowerShell 5.1 cannot run: its syntax lacks &&, & and NAME=VALUE, and Windows lacks these programs and paths.
	onlyPOSIX = regexp.MustCompile(`(?m)&&| & |^(\$ )?(\w+=|(export|make|python3|printf|mkdir -p|curl|kill|\.) )|\.venv/bin|[^:]/path/to|` + "```sh")
	// onlyPowerShell matches its commands and variables, and the paths of Windows.
	onlyPowerShell = regexp.MustCompile(`\b[A-Z][a-z]+-(Process|Item|Content|RestMethod|ExecutionPolicy)\b|\$env:|C:/|\.exe\b|(?i)powershell`)
)

func TestCommandsFitTheSystem(t *testing.T) {
	for _, c := range []struct {
		goos, cd     string
		own, foreign *regexp.Regexp
	}{
		{"windows", `Ann''s shop'`, onlyPowerShell, onlyPOSIX},
		{"darwin", `Ann'\''s shop'`, onlyPOSIX, onlyPowerShell},
		{"linux", `Ann'\''s shop'`, onlyPOSIX, onlyPowerShell},
	} {
		for _, language := range languages {
			var out strings.Builder
			dir := filepath.Join(t.TempDir(), "Ann's shop")
			must(t, initialize(&cli.CLI{Out: &out}, language, c.goos, dir))
			if !strings.Contains(out.String(), c.cd+"\n") {
				t.Errorf("%s on %s: the output lacks cd ...%s\n%s", language, c.goos, c.cd, &out)
			}
			readme := read(t, dir, "README.md")
			if found := c.foreign.FindAllString(out.String()+readme+read(t, dir, "AGENTS.md"), -1); found != nil {
				t.Errorf("%s on %s: the commands have %q", language, c.goos, found)
			}
			if !c.own.MatchString(out.String()) || !c.own.MatchString(readme) {
				t.Errorf("%s on %s: the output or the README has no command of that system", language, c.goos)
			}
		}
	}
}
