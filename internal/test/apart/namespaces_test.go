//go:build linux && (systems || packages)

package apart

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

var (
	routed = flag.Bool("routed", false, "let the walled network forward packets between the processes")
	keep   = flag.Bool("keep", false, "keep the logs of the scenes that pass too")
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"shop": serveShop})
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

type network string

const (
	open   network = "open"
	walled network = "walled"
	socket network = "socket"
)

// setup is prepared outside of a scene's namespaces, where builds reach their registries.
type setup struct {
	Dir  string   // for the ledger, the logs and the sockets
	Pawl string   // the path of the command
	Shop []string // the command line of a process
}

// setupVariable holds the setup, as JSON, in the process that plays a scene.
const setupVariable = "PAWL_TEST_APART"

// isInside reports whether this is the first process of a scene's namespaces.
func isInside() bool { return os.Getenv(setupVariable) != "" && os.Getpid() == 1 }

// unshare returns the command that runs a program in new namespaces. The end of that program ends all processes in them.
func unshare(t *testing.T, program ...string) *exec.Cmd {
	args := []string{"--net", "--ipc", "--pid", "--mount-proc", "--kill-child"}
	if os.Getuid() != 0 {
		args = append(args, "--map-current-user", "--keep-caps") // PostgreSQL refuses to run as root, also in a user namespace
	}
	cmd := exec.CommandContext(t.Context(), "unshare", slices.Concat(args, program)...)
	cmd.Env = append(cmd.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin")
	return cmd
}

// needNamespaces skips a test on a machine that cannot make the networks.
func needNamespaces(t *testing.T) {
	t.Helper()
	if isInside() {
		return
	}
	if out, err := unshare(t, "sh", "-ec", "ip link add eth0 type veth peer name eth1; unshare --net nsenter --net --target 1 true").CombinedOutput(); err != nil {
		t.Skipf("cannot make network namespaces, which needs unshare, nsenter, ip, and root or user namespaces: %v: %s", err, out)
	}
	if os.Getenv("PAWL_SKIP_POSTGRES") != "" && os.Getenv("CI") == "" {
		t.Skip("PAWL_SKIP_POSTGRES is set")
	}
}

// play runs a scene that mostly waits, beside others.
func play(t *testing.T, name string, n network, shop func(*testing.T) []string, scene func(*platform)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		stage(t, n, shop, scene)
	})
}

// playAlone runs a scene that keeps the processors busy, and would make the orders of other scenes late.
func playAlone(t *testing.T, name string, n network, scene func(*platform)) {
	t.Run(name, func(t *testing.T) { stage(t, n, shopInGo, scene) })
}

// stage starts the test binary in new namespaces. There the same subtest calls stage again, which then plays the scene.
func stage(t *testing.T, n network, shop func(*testing.T) []string, scene func(*platform)) {
	if !isInside() {
		runInside(t, setup{Shop: shop(t), Pawl: rig.Pawl(t)})
		return
	}
	var s setup
	must(t, json.Unmarshal([]byte(os.Getenv(setupVariable)), &s))
	p := newPlatform(t, n, s)
	scene(p)
	p.audit()
}

func runInside(t *testing.T, s setup) {
	self, err := os.Executable()
	must(t, err)
	s.Dir, err = os.MkdirTemp("", "pawl-apart-") //nolint:usetesting // it outlives a test that fails
	must(t, err)
	must(t, os.Chmod(s.Dir, 0o755)) // under root, PostgreSQL runs as another user
	encoded, err := json.Marshal(s)
	must(t, err)

	only := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	cmd := unshare(t, self, "-test.run="+only, "-test.v", "-test.timeout="+(rig.Patience+40**speed).String(), fmt.Sprint("-routed=", *routed), "-speed="+speed.String())
	cmd.Env = append(cmd.Env, setupVariable+"="+string(encoded))
	out, err := cmd.CombinedOutput()
	t.Log("\n" + regexp.MustCompile(`(?m)^\s*(=== |--- |PASS$|FAIL$).*\n`).ReplaceAllString(string(out), ""))
	switch {
	case err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" "):
		t.Errorf("the scene has failed (%v); its ledger and logs are in %s", err, s.Dir)
	case *keep:
		t.Logf("the ledger and the logs are in %s", s.Dir)
	default:
		must(t, os.RemoveAll(s.Dir))
	}
}

// databaseAddress is the address of PostgreSQL on the walled network.
const databaseAddress = "10.77.0.1"

// prepareNetwork sets up the scene's own namespace, which has the database.
func prepareNetwork(t *testing.T) {
	forward := 0 // a new namespace inherits the machine's setting
	if *routed {
		forward = 1
	}
	script := fmt.Sprintf("ip link set lo up; ip address add %s/32 dev lo; echo %d >/proc/sys/net/ipv4/ip_forward", databaseAddress, forward)
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("prepare the network: %v: %s", err, out)
	}
}

// addressOf returns the address of a container on the walled network.
func addressOf(container int) string { return fmt.Sprintf("10.77.%d.2", container) }

// contain returns the command line that runs a program in a new container, with its standard error in a file. The program keeps the
// process id of the command. As on a platform, the container's link goes away with its processes.
func (n network) contain(container int, log string, program []string) []string {
	line, script := []string{"unshare", "--net"}, "ip link set lo up\n"
	switch n {
	case open:
		line, script = nil, ""
	case walled:
		script += fmt.Sprintf(`ip link add eth0 type veth peer name to%[1]d netns 1
			nsenter --net --target 1 sh -ec 'ip address add 10.77.%[1]d.1/30 dev to%[1]d; ip link set to%[1]d up'
			ip address add %[2]s/30 dev eth0
			ip link set eth0 up
			ip route add 10.77.0.0/16 via 10.77.%[1]d.1
			`, container, addressOf(container))
	}
	return slices.Concat(line, []string{"sh", "-ec", `exec 2>"$0"` + "\n" + script + `exec "$@"`, log}, program)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
