//go:build packages

package conformance_test

import (
	"archive/zip"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestJavaSDK runs every case of java/conformance/Cases.java on the published client for Java, in Open Liberty.
func TestJavaSDK(t *testing.T) {
	t.Parallel()
	liberty := installLiberty(t)
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	pair := rig.Start(t, "pair", nil, rig.Pawl(t), slices.Concat([]string{
		"run", "--app", "conformance", "--engine", "local:" + t.TempDir(), "--runtime-port", strconv.Itoa(port),
		"--actors", "Cases,Peer", "--service", "java", "--idle-after", "1h", "--", "java",
	}, spawn.QuickJVM, []string{"-jar", filepath.Join(liberty, "bin", "tools", "ws-server.jar"), "conformance"})...)
	pair.Line("CWWKE0001I") // the server is launched; each of these stages has the patience of the rig
	pair.Line("CWWKT0016I") // it has found the application
	pair.Line("CWWKF0012I") // its features are installed
	pair.Line("CWWKF0011I") // the server is ready
	for _, name := range []string{"calls", "errors", "tailCalls", "lifeCycle", "state", "submaps", "reminders", "events", "services", "system"} {
		t.Run(name, func(t *testing.T) {
			if got := post(t, rig.App{Runtime: port}, "/actor/Cases/"+name+"/call/"+name, `[]`); got.status != http.StatusNoContent {
				t.Errorf("%d %.1500s", got.status, got.body)
			}
		})
	}
}

// installLiberty unpacks the server with the application in it, and returns its directory.
func installLiberty(t *testing.T) string {
	t.Helper()
	source, home := filepath.Join(rig.Root(t), "internal/server/sidecar/conformance/java"), t.TempDir()
	libraries := rig.Maven(t, source)
	rig.Java(t, source, libraries)
	archives, _ := filepath.Glob(libraries + ".zip")
	clients, _ := filepath.Glob(filepath.Join(filepath.Dir(libraries), "kar-*.jar"))
	if len(archives) != 1 || len(clients) == 0 {
		t.Fatalf("Maven has installed the servers %q and the clients %q", archives, clients)
	}
	archive, err := zip.OpenReader(archives[0])
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	server := filepath.Join(home, "wlp", "usr", "servers", "conformance")
	application := filepath.Join(server, "apps", "conformance.war", "WEB-INF")
	for into, files := range map[string]fs.FS{home: archive, filepath.Join(application, "classes"): os.DirFS(filepath.Join(source, spawn.Classes))} {
		if err := os.CopyFS(into, files); err != nil {
			t.Fatal(err)
		}
	}
	copyFile(t, filepath.Join(source, "server.xml"), server)
	copyFile(t, filepath.Join(source, "web.xml"), application)
	for _, jar := range clients {
		copyFile(t, jar, filepath.Join(application, "lib"))
	}
	return filepath.Join(home, "wlp")
}

func copyFile(t *testing.T, file, dir string) {
	t.Helper()
	b, err := os.ReadFile(file)
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
