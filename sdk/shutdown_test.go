//go:build packages && unix

package sdk

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// These web servers wait for their open responses before they let Pawl drain.
func TestStreamsEndAtSIGTERM(t *testing.T) {
	t.Parallel()
	env := sources(t)
	t.Run("express", func(t *testing.T) { endsItsStream(t, env, "node", "testdata/console/express.mjs") })
	t.Run("asgi", func(t *testing.T) {
		path := rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")) + ":python"
		endsItsStream(t, append(env, path, "ROOT_PATH="), rig.Python(t), "testdata/console/asgi.py")
	})
	t.Run("spring", func(t *testing.T) {
		libraries := rig.Maven(t, "java/spring")
		rig.Java(t, "java/spring/src", libraries)
		jvm := rig.Java(t, "java/spring/test", libraries, filepath.Join(rig.Root(t), "sdk/java/spring/src", spawn.Classes))
		endsItsStream(t, env, append(jvm, "shop.Shop")...)
	})
}

func endsItsStream(t *testing.T, env []string, command ...string) {
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprint("127.0.0.1:", port)
	env = append(env, fmt.Sprint("PORT=", port), "PAWL_ENGINE=local:"+t.TempDir()+"?durability=process")
	service := rig.Start(t, t.Name(), env, command[0], command[1:]...)
	service.Listening(address)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/events?after=-0", nil)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if _, err := io.ReadFull(answer.Body, make([]byte, len("retry: 1000\n\nid: "))); err != nil {
		t.Fatal(err)
	}
	service.Apply(system.Terminate)
	if rest, err := io.ReadAll(answer.Body); err != nil || strings.Contains(string(rest), "event: end") {
		t.Fatalf("the stream ends with %q, %v", rest, err)
	}
	service.Wait()
}

// Cloud Run kills a container 10 s after SIGTERM.
func TestByDefaultADrainTakesSevenSeconds(t *testing.T) {
	t.Parallel()
	env := sources(t)
	for language, command := range map[string][]string{
		"TypeScript": {"node", "order.mjs"}, "Java": append(rig.Java(t, "testdata"), "Closes"), "Python": {rig.Python(t), "order.py"},
	} {
		t.Run(language, func(t *testing.T) {
			dir := t.TempDir()
			run(t, "testdata", slices.Concat(env, recording(t, dir)), command...)
			lines, err := os.ReadFile(filepath.Join(dir, "lines"))
			if leave := regexp.MustCompile(`.*"op":"leave".*`).Find(lines); err != nil || !regexp.MustCompile(`"within":7(\.0*)?[,}]`).Match(leave) {
				t.Errorf("the program leaves with %s, %v", leave, err)
			}
		})
	}
}
