package lines

import (
	"context"
	"fmt"
	"net"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/inlet"
)

// inMemory implements remote.Dialer.
type inMemory struct{ listener *inlet.Listener }

func (inMemory) String() string { return "memory" }

func (d inMemory) Dial(ctx context.Context) (net.Conn, string, error) {
	c, err := d.listener.Dial(ctx)
	return c, "", err
}

// serveEngine makes the applications that connect from now on reach the engine through a server.
func (w *world) serveEngine() {
	server, err := remote.NewServer(w.eng.(remote.Host), remote.ServerConfig{App: "test", Logger: quiet})
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(func() { server.Close() })
	d := inMemory{inlet.New(&net.UnixAddr{Net: "memory", Name: "server"})}
	server.Serve(d.listener, "")
	client, err := remote.Connect(w.Context(), d, engine.Options{App: "test", Logger: quiet})
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(func() { client.Close() })
	w.eng = client
}

func TestReceiveIsRecordedByItsWaitOrBeforeTheNextStep(t *testing.T) {
	for name, next := range map[string]string{"wait": `"op":"wait","all":[%s]`, "action": `"op":"act","name":%s`} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.serveEngine()
				a := w.connect(0, `{"op":"hello","v":2,"types":{"A":{"methods":["@workflow"]}}}`)
				synctest.Wait()
				w.call("a", engine.WorkflowMethod, "")
				run, session := a.gets("run").Run, w.client.Session()
				synctest.Wait()
				before := session.Last()
				fmt.Fprintf(a, `{"op":"ask","n":1,"run":%d,"name":"paid","waits":true}`+"\n", run)
				id := a.getsTurn().Value
				fmt.Fprintf(a, `{"n":2,"run":%d,`+next+"}\n", run, id)
				if name == "action" {
					a.getsTurn() // the action may begin
				} else if synctest.Wait(); session.Last() != before+1 {
					t.Errorf("the question and its wait take %d records, want 1", session.Last()-before)
				}
				if err := engine.ReplyByName(w.Context(), session.Operator(), engine.Actor{Type: "A", ID: "a"}, "paid", []byte("1")); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
