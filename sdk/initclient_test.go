//go:build packages

package sdk

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// failingPartner redirects its second request to a closed port, and goes down during its fourth.
func failingPartner(t *testing.T) (address string) {
	closed, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	var requests atomic.Int32
	server := httptest.NewUnstartedServer(nil)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.UserAgent() == "node" { // fetch alternates between two connections, and the idle one would outlast the outage
			w.Header().Set("Connection", "close")
		}
		switch requests.Add(1) {
		case 2:
			http.Redirect(w, r, fmt.Sprint("http://localhost:", closed), http.StatusSeeOther)
		case 4:
			server.Listener.Close()
			panic(http.ErrAbortHandler)
		default:
			fmt.Fprint(w, `{"id": "done"}`)
		}
	})
	server.Start()
	t.Cleanup(server.Close)
	return strings.Replace(server.Listener.Addr().String(), "127.0.0.1", "localhost", 1)
}

// The HTTP clients of the tutorials and of pawl init may say NotDone only of a request that has never left.
func TestInitClients(t *testing.T) {
	t.Parallel()
	root := rig.Root(t)
	const want = "done\nunknown\ndone\nunknown\nnot done\n"
	withClient := func(t *testing.T, files ...string) *project {
		p := newProject(t, "bin")
		outsideAnAction := strings.NewReplacer("localhost:9000", failingPartner(t), "pawl.StepID(ctx)", `"key"`, "signal()", "null")
		for _, file := range files {
			p.write(filepath.Base(file), outsideAnAction.Replace(p.read(root+"/cmd/pawl/internal/initcmd/generated/"+file+".txt")))
		}
		return p
	}
	inParallel(t, "go", func(t *testing.T) {
		p := withClient(t, "go/partners.go")
		p.write("main.go", `package main
import ("context"; "fmt"; "reflect"; "github.com/pawl-go/pawl")
func main() {
	for range 5 {
		outcome, err := charge(context.Background(), 1)
		if err != nil { outcome = "unknown" }
		if reflect.TypeOf(err) == reflect.TypeOf(pawl.NotDone(ErrRejected)) { outcome = "not done" }
		fmt.Println(outcome)
	}
}`)
		p.prints("go mod init shop && go work init . "+root+" && go run -ldflags=-s .", want)
	})
	inParallel(t, "typescript", func(t *testing.T) {
		p := withClient(t, "typescript/partners.ts")
		sdk, err := spawn.TypeScript(t.Context(), p.dir)
		if err != nil {
			t.Fatal(err)
		}
		p.write("package.json", `{"type": "module"}`)
		p.write("main.ts", `import { notDone } from 'pawl'
import { charge } from './partners.js'
for (let i = 0; i < 5; i++) console.log(await charge(1, 'key').catch(e => e instanceof notDone('').constructor ? 'not done' : 'unknown'))`)
		p.prints(sdk+"/node_modules/.bin/tsx main.ts", want)
	})
	inParallel(t, "python", func(t *testing.T) {
		p := withClient(t, "python/partners.py")
		p.env = append(p.env, rig.PIP(t, root+"/sdk/python")+":"+root+"/sdk/python")
		p.write("main.py", `import asyncio, partners, pawl
async def main():
    for _ in range(5):
        try: print(await partners.charge(1, "key"))
        except pawl.NotDone: print("not done")
        except Exception: print("unknown")
asyncio.run(main())`)
		p.prints(rig.Python(t)+" main.py", want)
	})
	inParallel(t, "java", func(t *testing.T) {
		p := withClient(t, "java/src/main/java/shop/Partners.java", "java/src/main/java/shop/Statuses.java")
		p.write("Main.java", `package shop;
class Main {
  public static void main(String[] args) {
    for (int i = 0; i < 5; i++) {
      try { System.out.println(new Partners().charge(1, "key")); }
      catch (Exception e) { System.out.println(e instanceof pawl.NotDone ? "not done" : "unknown"); }
    }
  }
}`)
		p.prints("'"+strings.Join(rig.Java(t, p.dir, rig.Maven(t, "java/spring"), rig.Maven(t, "java")), "' '")+"' shop.Main", want)
	})
}
