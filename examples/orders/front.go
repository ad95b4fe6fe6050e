package orders

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/pawl-go/pawl"
)

// front returns the shop's HTTP API, with the pages for the links in the manager's mails.
func front(app *pawl.App, b books) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/answers/", app.AnswerHandler())
	mux.HandleFunc("PUT /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		var p Purchase
		if json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<16)).Decode(&p) != nil || !p.valid() {
			http.Error(w, `send {"customer": "ann", "items": {"tea": 2}, "amount": 30}`, http.StatusBadRequest)
			return
		}
		respond(w, "entered", b.enter(r.Context(), r.PathValue("id"), p))
	})
	mux.HandleFunc("DELETE /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		respond(w, "a mail will say whether that was in time", b.withdraw(r.Context(), r.PathValue("id")))
	})
	mux.HandleFunc("GET /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		status, err := b.status(r.Context(), r.PathValue("id"))
		respond(w, status, err)
	})
	mux.HandleFunc("GET /orders", list)
	return app.Middleware(mux)
}

// list shows a page of the orders with a status, or without one the number of orders of each.
func list(w http.ResponseWriter, r *http.Request) {
	var lines []string
	status := r.FormValue("status")
	if status == "" {
		counts, err := pawl.Count[*Tracker](r.Context(), "status")
		respond(w, fmt.Sprintf("%d waiting, %d shipped, %d refused, %d canceled", counts["waiting"], counts["shipped"], counts["refused"], counts["canceled"]), err)
		return
	}
	for order, err := range pawl.Find[*Tracker](r.Context(), "status", status, pawl.Page(r.FormValue("page"))) {
		if err != nil {
			respond(w, "", err)
			return
		}
		if lines = append(lines, order.Ref.ID); len(lines) == 50 {
			lines = append(lines, "more: /orders?status="+status+"&page="+order.Next)
			break
		}
	}
	respond(w, strings.Join(lines, "\n"), nil)
}

func (p *Purchase) valid() bool {
	return p.Customer != "" && len(p.Customer) <= 256 && p.Amount > 0 && len(p.Items) > 0 && slices.Min(slices.Collect(maps.Values(p.Items))) > 0
}

func respond(w http.ResponseWriter, text string, err error) {
	switch {
	case errors.Is(err, sql.ErrNoRows):
		http.Error(w, "no such order", http.StatusNotFound)
	case errors.Is(err, pawl.ErrBadPayload):
		http.Error(w, "no such page", http.StatusBadRequest)
	case err != nil:
		slog.Warn("request failed", "error", err)
		http.Error(w, "try again later", http.StatusServiceUnavailable)
	default:
		fmt.Fprintln(w, text)
	}
}
