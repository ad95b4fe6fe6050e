//go:build packages

package test

import (
	"fmt"
	"strings"
	"testing"
)

// node stands in for a container engine. Its containers are units of systemd with their own
// network, user and mounts. They have the programs of the machine in place of an image.
type node struct {
	*machine
	networks int
}

type container struct {
	name, network string
	user          int64
	command, env  []string
	mounts        []string // FROM:TO
}

func newNode(t *testing.T) *node {
	n := &node{machine: boot(t)}
	n.run(`dpkg -i pawl_*_$(dpkg --print-architecture).deb; cp -r /usr/share/pawl/example /app
		ip link add pods up type bridge; ip addr add 10.9.0.254/24 dev pods`)
	return n
}

// connect adds a network with names in the DNS, and returns its address.
func (n *node) connect(network, names string) string {
	n.networks++
	n.run(fmt.Sprintf(`ip netns add %[1]s; ip link add v%[2]d master pods up type veth peer name eth0 netns %[1]s
		ip -n %[1]s addr add 10.9.0.%[2]d/24 dev eth0; ip -n %[1]s link set eth0 up; ip -n %[1]s link set lo up
		echo 10.9.0.%[2]d %[3]s >>/etc/hosts`, network, n.networks, names))
	return fmt.Sprint("10.9.0.", n.networks)
}

// volume returns the directory of a volume.
func (n *node) volume(name string, user int64) string {
	n.run(fmt.Sprintf("test -d /volumes/%[1]s || install -d -o %[2]d /volumes/%[1]s", name, user))
	return "/volumes/" + name
}

// start starts a container that is restarted when it ends.
func (n *node) start(c container) {
	n.t.Helper()
	n.run(c.script("--unit=" + c.name + " -p Restart=always -p RestartSec=1"))
}

// once returns a script that runs the container to its end, and then prints its output and "done".
func (c container) once() string {
	return "trap 'cat /run/output' ERR; " + c.script("--collect -p Type=oneshot -p StandardOutput=truncate:/run/output") + "; cat /run/output; echo done"
}

func (c container) script(flags string) string {
	words := []string{"--property=NetworkNamespacePath=/run/netns/" + c.network, "--property=BindPaths=" + strings.Join(c.mounts, " ")}
	for _, variable := range c.env {
		words = append(words, "--setenv="+variable)
	}
	return fmt.Sprintf("systemd-run --quiet -p ProtectSystem=strict -p WorkingDirectory=/app %s '%s' setpriv --reuid %d --regid %[3]d --clear-groups '%s'",
		flags, strings.Join(words, "' '"), c.user, strings.Join(c.command, "' '"))
}
