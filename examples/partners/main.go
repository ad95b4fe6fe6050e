// Command partners stands in for the services that the shop of the tutorials calls over HTTP. It prints each effect, and keeps
// its books in memory.
//
//	POST /bank/charges            {"cents": 2500}; 402 above 100,000 cents
//	POST /bank/refunds            {"charge": the key of a charge}
//	POST /carrier/parcels         {"label": "LEE"}; 400 for an empty label
//	POST /fraud/screenings        {"name": "Ann Lee"}; 402 for "Eve Il"
//	POST /mail/messages           {"text": "Dear Ann"}
//	POST /model/chat/completions  a scripted model with OpenAI's protocol
//	PUT /bank/state               "down": 503; "busy": 429; "locked": 401; "silent": works, and 504 after 10 s; "up". Likewise for the others
//
// The first five answer with {"id": "..."}. The first four need the header Idempotency-Key, and repeat their answer for a key;
// until they have that answer, they send 409. The mail server ignores keys.
//
// A charge takes a second, and the other effects a tenth. They also happen if the client has left meanwhile.
package main

import (
	"context"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/pawl-go/pawl/internal/server/httpapi/web"
)

func main() {
	addr := flag.String("addr", "localhost:9000", "the address to listen at")
	flag.Parse()
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", *addr)
	if err != nil {
		log.Fatal(err)
	}
	web.Serve(l, newPartners(os.Stdout), web.Config{})
	select {} // until a signal ends the process
}

func newPartners(out io.Writer) http.Handler {
	b := &books{log: log.New(out, "", 0), charges: map[string]int{}}
	mux := http.NewServeMux()
	mux.Handle("POST /bank/charges", handler(b.oncePerKey(b.after(chargeTime, b.charge))))
	mux.Handle("POST /bank/refunds", handler(b.oncePerKey(b.after(usualTime, b.refund))))
	mux.Handle("POST /carrier/parcels", handler(b.oncePerKey(b.after(usualTime, b.ship))))
	mux.Handle("POST /fraud/screenings", handler(b.oncePerKey(b.after(usualTime, b.screen))))
	mux.Handle("POST /mail/messages", handler(b.after(usualTime, b.mail)))
	mux.HandleFunc("POST /model/chat/completions", completeChat)
	return withOutages(mux)
}
