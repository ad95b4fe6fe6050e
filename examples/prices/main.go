// Command prices sends prices from one node of a mesh to an actor on another. Both
// nodes are in this process, and talk over TCP.
//
//	go run ./examples/prices
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"

	"github.com/pawl-go/pawl/mesh"
)

func main() {
	if err := run(context.Background(), os.Stdout); err != nil {
		log.Fatal(err)
	}
}

// snippet: prices

// Price is a message. A board keeps the price of a cast, and answers a call with the newest price.
type Price struct {
	Symbol string
	Cents  int
}

func startNode(id string, peers ...mesh.Peer) (*mesh.Node, error) {
	return mesh.Start(mesh.Config{
		ID: id, Listen: "127.0.0.1:0", Members: mesh.Static(peers...),
		Messages: []mesh.MessageType{mesh.Message[Price]("price")},
		Logger:   slog.New(slog.DiscardHandler),
	})
}

func spawnBoard(node *mesh.Node) error {
	newest := map[string]int{} // needs no lock: an actor handles one message at a time
	_, err := mesh.Spawn(node, "board", func(c *mesh.Context, p Price) error {
		if c.IsCall() {
			return c.Reply(newest[p.Symbol])
		}
		newest[p.Symbol] = p.Cents
		return nil
	})
	return err
}

func publish(ctx context.Context, node *mesh.Node, out io.Writer) error {
	board := mesh.At(node, mesh.Address[Price]{Node: "a", Name: "board"})
	for _, cents := range []int{310, 312, 309} {
		if err := board.Cast(ctx, Price{"tea", cents}); err != nil { // does not wait for the actor
			return err
		}
	}
	cents, err := mesh.Call[int](ctx, board, Price{Symbol: "tea"}) // arrives after the casts
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "tea costs", cents)

	typo := mesh.At(node, mesh.Address[Price]{Node: "a", Name: "bord"})
	_, err = mesh.Call[int](ctx, typo, Price{Symbol: "tea"})
	fmt.Fprintf(out, "%v\nmay have been handled: %t\n", err, mesh.OutcomeUnknown(err))
	return nil
}

// end of snippet

// run starts the board on the node a, and publishes from the node b.
func run(ctx context.Context, out io.Writer) error {
	a, err := startNode("a")
	if err != nil {
		return err
	}
	defer a.Close()
	if err := spawnBoard(a); err != nil {
		return err
	}
	b, err := startNode("b", mesh.Peer{ID: "a", Addr: a.Addr()})
	if err != nil {
		return err
	}
	defer b.Close()
	if err := b.WaitForMembers(ctx, 2); err != nil {
		return err
	}
	return publish(ctx, b, out)
}
