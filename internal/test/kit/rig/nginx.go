package rig

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
)

const nginxConfig = `daemon off; master_process off; pid nginx.pid; error_log stderr;
events {}
http {
  access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  server { listen %s; location / { proxy_pass %s; } }
}`

// Nginx starts nginx with its defaults as a proxy for a server on this machine, and returns its URL.
func Nginx(t testing.TB, server string) string {
	t.Helper()
	program, err := exec.LookPath("nginx")
	if err != nil {
		program = "/usr/sbin/nginx"
	}
	port, err := ports.Free(1)
	dir, address := t.TempDir(), fmt.Sprint("127.0.0.1:", port)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "nginx.conf"), fmt.Appendf(nil, nginxConfig, address, server), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	Start(t, "nginx", nil, program, "-p", dir, "-c", "nginx.conf").Listening(address)
	return "http://" + address
}
