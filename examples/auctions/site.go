package auctions

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
)

// Serve is the program of a release, which brings its own wallets. It runs until it gets a signal.
func Serve(ctx context.Context, version string, registerWallet func(*pawl.App)) error {
	engine := flag.String("engine", "local:./data", "the URL of Pawl's engine")
	address := flag.String("listen", "localhost:8080", "the address for HTTP")
	flag.Parse()
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	app, err := pawl.Open(ctx, *engine, pawl.Config{App: "auctions", Version: version})
	if err != nil {
		return err
	}
	defer app.Close()
	RegisterAuction(app)
	registerWallet(app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", *address)
	if err != nil {
		return err
	}
	defer web.Serve(listener, app.Middleware(routes()), web.Config{}).Close() // or any http.Server
	fmt.Printf("listening on http://%s\n", listener.Addr())
	return app.Run(ctx)
}

// routes has no login, so each user can spend the money of any other.
func routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /wallets/{id}/deposits", calling((*Wallet).Deposit))
	mux.Handle("POST /auctions/{id}", calling((*Auction).Open))
	mux.Handle("POST /auctions/{id}/bids", calling((*Auction).Bid))
	mux.HandleFunc("GET /wallets/{id}", func(w http.ResponseWriter, r *http.Request) {
		cents, err := pawl.Call(r.Context(), WalletOf(r.PathValue("id")), (*Wallet).Balance, pawl.None{})
		answer(w, cents, err)
	})
	mux.HandleFunc("GET /sellers/{id}/auctions", func(w http.ResponseWriter, r *http.Request) {
		list, err := OpenAuctions(r.Context(), r.PathValue("id"))
		answer(w, list, err)
	})
	mux.HandleFunc("GET /auctions/{id}/feed", func(w http.ResponseWriter, r *http.Request) {
		_ = pawl.FollowSSE[News](w, r, pawl.Actor[*Auction](r.PathValue("id")), "feed", r.FormValue("after")) // the browser reconnects
	})
	return mux
}

// calling returns the handler that calls a method with the request's body. A client that gets no answer repeats its request
// with the same Idempotency-Key, and then gets the answer of the first.
func calling[A, In, Out any](method func(A, context.Context, In) (Out, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4096)).Decode(&in); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		out, err := pawl.Call(r.Context(), pawl.Actor[A](r.PathValue("id")), method, in, pawl.Key(r.Header.Get("Idempotency-Key")))
		answer(w, out, err)
	}
}

var refusals = []error{ErrBadListing, ErrNotOpen, ErrTooLow, ErrNoFunds, ErrBadAmount, pawl.ErrKeyReused}

func answer(w http.ResponseWriter, value any, err error) {
	switch i := slices.IndexFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) }); {
	case i >= 0:
		http.Error(w, refusals[i].Error(), http.StatusConflict)
	case err != nil: // the request may still take effect
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(value) // the client may have left
	}
}
