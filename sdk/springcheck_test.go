//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestSpringChecksWithItsBeansAndSettings(t *testing.T) {
	t.Parallel()
	libraries := rig.Maven(t, "java/spring")
	rig.Java(t, "java/spring/src", libraries)
	jvm := rig.Java(t, "java/spring/test", libraries, filepath.Join(rig.Root(t), "sdk/java/spring/src", spawn.Classes))
	p := &project{T: t, dir: t.TempDir(), env: []string{"PAWL_BIN=" + rig.Pawl(t)}}
	p.write("application.properties", "pawl.engine=orders\nserver.address=127.0.0.1\nserver.port=0\n")
	for i, c := range []struct{ flags, want string }{
		{"--pawl.check", "orders does not exist.*replayed 0 runs.*exit 0"},
		{"", "exit 0"},
		{"--pawl.check=true", "replayed 1 run\nOrder: 1 continues.*exit 0"},
		{"--pawl.check --step=bill", `of the runs of Order.*"bill".*exit 1`},
		{"--pawl.check --step=bill --pawl.check-ignore=Order.bill,Order.charge", "replayed 1 run.*exit 0"},
	} {
		got := run(t, p.dir, p.env, slices.Concat([]string{"sh", "-c", `"$@" 2>&1; echo exit $?`, "sh"}, jvm, []string{"checkout.Checkout"}, strings.Fields(c.flags))...)
		serves := strings.Contains(got, "Tomcat started") || strings.Contains(got, "the application serves")
		if !regexp.MustCompile("(?s)"+c.want).MatchString(got) || serves != (c.flags == "") {
			t.Fatalf("with %q the program prints\n%s", c.flags, got)
		}
		if exists(p.dir, "data") || exists(p.dir, "orders") != (i > 0) {
			t.Fatalf("with %q the directory has\n%s", c.flags, p.sh("ls"))
		}
	}
}

func exists(dir, path string) bool {
	_, err := os.Stat(filepath.Join(dir, path))
	return err == nil
}
