//go:build packages

package test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
)

var long = flag.Bool("long", false, "also run the pods of the chart")

// secrets makes the Secrets and the PostgreSQL that the examples of the chart name.
const secrets = `
mkdir -p /secrets/{pawl-tls,pawl-people,db-ca}; cd /secrets/pawl-tls
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pawl -addext 'subjectAltName=DNS:*.hosts-pawl.prod.svc,DNS:db' -keyout tls.key -out tls.crt
cp tls.crt ca.crt; cp ca.crt ../db-ca
echo "alice viewer $(openssl rand -hex 32)" >../pawl-people/people
install -d -o postgres /db; install -m 600 -o postgres tls.* /db; cd /db
echo 10.9.0.254 db >>/etc/hosts; echo sesame >password
PATH=$PATH$(printf ':%s' /usr/lib/postgresql/*/bin)
setpriv --reuid postgres initdb -E SQL_ASCII -D data -U bank --pwfile password
echo 'hostssl all all all scram-sha-256' >>data/pg_hba.conf
setpriv --reuid postgres pg_ctl start -D data -l log -o '-k /db -h db -l --ssl_cert_file=/db/tls.crt --ssl_key_file=/db/tls.key'
createdb -h /db -U bank bank`

// TestPods runs the containers of the chart with their arguments, variables, mounts and probes.
// A bank moves through three shapes, by the jobs for backup and restore.
func TestPods(t *testing.T) {
	if !*long {
		t.Skip("runs with -long")
	}
	n := newNode(t)
	n.run(secrets)
	for i, shape := range []string{"server", "hosts", "postgres"} {
		if i > 0 {
			n.run(n.pod(workloads(render(t, shape, shape, "--set=backup.restore=true"))[0], 0)[0].once())
		}
		var backup container
		var running []podContainer
		for _, w := range workloads(render(t, shape, shape, fmt.Sprint("--set=components.bank.sidecar=", i > 0))) {
			if w.replicas == 0 {
				backup = n.pod(w, 0)[0].container
			}
			for ordinal := range w.replicas {
				running = append(running, n.pod(w, ordinal)...)
			}
		}
		for _, c := range running {
			n.start(c.container)
		}
		for _, c := range running {
			n.probe(c)
		}
		server := running[len(running)-1]
		n.run(server.exec("pawl", "ready", "--replicas=Account=2"))
		n.run("systemctl kill -s KILL " + shape + "-pawl-0-pawl")
		n.until(server.exec("pawl", "call", "Account/ann", "deposit", "10", "--key", shape), fmt.Sprintf("(?m)^%d0\ndone", i+1))
		if shape == "hosts" {
			n.until(server.exec("pawl", "doctor", "--data", "/data/pawl"), "done$")
		}
		n.until(backup.once(), "done$")
		n.run("systemctl stop '*-bank.service'; systemctl stop '*-pawl.service'")
	}
}

type podContainer struct {
	container
	address string
	probes  []*core.Probe
}

func (c container) exec(command ...string) string {
	c.command = command
	return c.once()
}

func (n *node) probe(c podContainer) {
	for _, p := range c.probes {
		switch {
		case p == nil:
		case p.Exec != nil:
			n.until(c.exec(p.Exec.Command...), "done$")
		default:
			n.until(fmt.Sprintf("curl -fsSk %s://%s:%d%s && echo done", p.HTTPGet.Scheme, c.address, p.HTTPGet.Port.IntVal, p.HTTPGet.Path), "done$")
		}
	}
}

// pod prepares the network and the volumes of a pod, and returns its containers.
func (n *node) pod(w workload, ordinal int32) (containers []podContainer) {
	name, user := fmt.Sprint(w.name, "-", ordinal), *w.Spec.SecurityContext.RunAsUser
	address := n.connect(name, name+"."+w.service+".prod.svc")
	fields := map[string]string{"metadata.name": name, "status.podIP": address}
	for _, spec := range slices.Concat(w.Spec.InitContainers, w.Spec.Containers) {
		c := container{name: name + "-" + spec.Name, network: name, user: user, command: spec.Command}
		if c.command == nil {
			c.command = []string{"pawl"}
		}
		if spec.EnvFrom[0].SecretRef.Name == "pawl" {
			c.env = []string{"PAWL_TOKEN=0123456789abcdef", "PGPASSWORD=sesame"}
		}
		var references []string
		for _, v := range spec.Env {
			if v.ValueFrom != nil {
				v.Value = fields[v.ValueFrom.FieldRef.FieldPath]
			}
			c.env, references = append(c.env, v.Name+"="+v.Value), append(references, "$("+v.Name+")", v.Value)
		}
		for _, arg := range spec.Args {
			c.command = append(c.command, strings.NewReplacer(references...).Replace(arg))
		}
		for _, m := range spec.VolumeMounts {
			c.mounts = append(c.mounts, n.podVolume(w, name, m.Name)+":"+m.MountPath)
		}
		containers = append(containers, podContainer{c, address, []*core.Probe{spec.StartupProbe, spec.LivenessProbe, spec.ReadinessProbe}})
	}
	return containers
}

func (n *node) podVolume(w workload, pod, name string) string {
	user := *w.Spec.SecurityContext.FSGroup
	dir := n.volume(name+"-"+pod, user) // as a StatefulSet names its claims
	for _, v := range w.Spec.Volumes {
		switch {
		case v.Name != name:
		case v.PersistentVolumeClaim != nil:
			return n.volume(v.PersistentVolumeClaim.ClaimName, user)
		case v.Secret != nil:
			keys := "*"
			if v.Secret.Items != nil {
				keys = v.Secret.Items[0].Key
			}
			n.run(fmt.Sprintf("install -m 440 -g %d /secrets/%s/%s %s", user, v.Secret.SecretName, keys, dir))
		}
	}
	return dir
}
