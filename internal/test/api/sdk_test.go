//go:build packages

package api

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// output returns the lines that a command prints.
func output(t *testing.T, env []string, command ...string) []string {
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Env, cmd.Stderr = append(cmd.Environ(), env...), t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

func TestNamesInPython(t *testing.T) {
	t.Parallel()
	sdk := filepath.Join(rig.Root(t), "sdk")
	path := rig.PIP(t, filepath.Join(sdk, "testdata", "agents")) + string(filepath.ListSeparator) + filepath.Join(sdk, "python")
	rig.Keeps(t, "python.txt", output(t, []string{path}, rig.Python(t), "testdata/names.py"), *golden != "")
}

func TestNamesInJava(t *testing.T) {
	t.Parallel()
	rig.Java(t, "../../../sdk/testdata")
	classes, _ := filepath.Glob("../../../sdk/java/src/" + spawn.Classes + "/pawl/*.class")
	var names []string
	class := ""
	for _, line := range output(t, nil, append([]string{"javap", "-protected"}, classes...)...) {
		if m := regexp.MustCompile(`^(public )?.*(?:class|interface) (pawl\.[\w$]+)`).FindStringSubmatch(line); m != nil && line[0] != ' ' {
			if class = ""; m[1] != "" {
				class, names = m[2], append(names, m[2])
			}
		} else if class != "" && strings.HasPrefix(line, "  ") {
			names = append(names, class+" "+strings.Trim(regexp.MustCompile(`\b(public|final|abstract|default|synchronized) `).ReplaceAllString(line, ""), " ;"))
		}
	}
	rig.Keeps(t, "java.txt", names, *golden != "")
}

var (
	exportList  = regexp.MustCompile(`(?m)^export (?:type )?\{([^}]*)\}`)
	declaration = regexp.MustCompile(`(?m)^export (?:declare )?(?:abstract )?(?:function|const|class|interface|type) (\w+)(.*\{\n(?:    .*\n)*)?`)
	withOptions = regexp.MustCompile(`(?m)^export declare function (\w+).*\boptions\?: (\w+)`)
	member      = regexp.MustCompile(`(?m)^    (?:(?:static|readonly|get|set) )*(\w+)\??[<(:]`)
)

// TestNamesInTypeScript reads the compiled declarations: the exports of the entry points, and their members.
func TestNamesInTypeScript(t *testing.T) {
	t.Parallel()
	rig.Node(t)
	dir, err := spawn.TypeScript(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	texts, members := map[string]string{}, map[string][]string{}
	err = fs.WalkDir(os.DirFS(dir), "dist", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".d.ts") {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, file))
		texts[file] = string(text)
		for _, d := range declaration.FindAllStringSubmatch(texts[file], -1) {
			for _, m := range member.FindAllStringSubmatch(d[2], -1) {
				members[d[1]] = append(members[d[1]], m[1])
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range texts { // a function has its options as members, also if their type has a name
		for _, f := range withOptions.FindAllStringSubmatch(text, -1) {
			members[f[1]] = append(members[f[1]], members[f[2]]...)
		}
	}
	var names []string
	for entry, file := range map[string]string{"pawl": "dist/index.d.ts", "pawl/testing": "dist/testing.d.ts", "pawl/next": "dist/next.d.ts", "pawl/vercel-ai": "dist/vercel-ai.d.ts"} {
		var exported []string
		for _, list := range exportList.FindAllStringSubmatch(texts[file], -1) {
			for item := range strings.SplitSeq(list[1], ",") {
				if words := strings.Fields(item); len(words) > 0 {
					exported = append(exported, words[len(words)-1]) // "type A" and "a as b" export their last word
				}
			}
		}
		for _, d := range declaration.FindAllStringSubmatch(texts[file], -1) {
			exported = append(exported, d[1])
		}
		for _, name := range slices.Compact(exported) {
			names = append(names, entry+" "+name)
			for _, m := range members[name] {
				names = append(names, entry+" "+name+"."+m)
			}
		}
	}
	rig.Keeps(t, "typescript.txt", names, *golden != "")
}
