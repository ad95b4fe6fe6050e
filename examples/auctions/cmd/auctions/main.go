// Command auctions is the second release of the marketplace.
package main

import (
	"context"
	"log"

	"github.com/pawl-go/pawl/examples/auctions"
)

func main() {
	if err := auctions.Serve(context.Background(), "v2", auctions.RegisterWallet); err != nil {
		log.Fatal(err)
	}
}
