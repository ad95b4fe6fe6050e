//go:build packages

package test

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestCompose runs the services of compose.yaml, and asks Prometheus in the place of Grafana.
func TestCompose(t *testing.T) {
	var compose struct {
		Services map[string]struct {
			Command, Volumes []string
			Environment      map[string]string
		}
	}
	must(t, yaml.Unmarshal([]byte(read(t, "../../compose.yaml")), &compose))
	n := newNode(t)
	must(t, os.CopyFS(n.home+"/deploy", os.DirFS("..")))
	n.run("chmod -R a+rX /root/deploy")
	service := func(name string, user int64, entrypoint ...string) container { // the last two are those of its image
		s := compose.Services[name]
		c := container{name: "compose-" + name, network: name, user: user, command: append(entrypoint, s.Command...)}
		n.connect(name, name)
		for key, value := range s.Environment {
			c.env = append(c.env, key+"="+value)
		}
		for _, v := range s.Volumes {
			from, to, _ := strings.Cut(strings.TrimSuffix(v, ":ro"), ":")
			if file, ok := strings.CutPrefix(from, "./"); ok {
				from = "/root/" + file
			} else {
				from = n.volume(from, user)
			}
			c.mounts = append(c.mounts, from+":"+to)
		}
		return c
	}
	token := n.until(service("secrets", 0).once(), `with (\w{64})\ndone`)
	n.start(service("server", 65532, "pawl"))
	n.start(service("bank", 65532))
	n.start(service("prometheus", 65534, "prometheus"))
	n.until("PAWL_TOKEN="+token+" pawl call Account/ann deposit 10 --key k --engine http://server:7070", "(?m)^10$")

	grafana := service("grafana", 472)
	source := n.until(grafana.exec("cat", "/etc/grafana/provisioning/datasources/pawl.yml"), `url: (\S+)`)
	n.until(grafana.exec("curl", "-sS", source+"/api/v1/query?query=pawl_step_whole_seconds_count"), `"method":"deposit"`)
	n.until(grafana.exec("curl", "-sS", source+"/api/v1/rules"), "PawlDown")
	n.run(grafana.exec("grep", "panels", compose.Services["grafana"].Environment["GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH"]))
}
