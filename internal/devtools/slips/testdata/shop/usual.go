package shop

import (
	"context"
	secure "crypto/rand"
	"database/sql"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"time"

	"example.org/library"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"

	"shop/store"
)

var (
	db   *sql.DB
	pool *pgxpool.Pool
	doer interface {
		Do(*http.Request) (*http.Response, error)
	}
)

func usual(ctx context.Context) {
	began := time.Now()               // want clock: time.Now reads the clock in a workflow: use pawl.Now\(ctx\)
	_ = time.Since(began)             // want clock
	rand.N(6)                         // want random: .*pawl.Random
	secure.Text()                     // want random
	io.ReadFull(secure.Reader, nil)   // want random
	uuid.NewString()                  // want uuid: .*pawl.UUID
	time.Sleep(1)                     // want timer: .*pawl.Sleep
	<-time.After(1)                   // want timer
	go func() {}()                    // want thread: .*pawl.Branches
	new(sync.WaitGroup).Go(func() {}) // want thread
	http.Get("")                      // want http: .*pawl.Act
	http.DefaultClient.Do(nil)        // want http: http.Client.Do
	doer.Do(nil)                      // want http
	net.Dial("", "")                  // want http
	library.Rate()                    // want http: library.Rate uses the network in a workflow
	db.QueryRow("").Scan()            // want database: .*pawl.ReadStep
	pool.QueryRow(ctx, "").Scan()     // want database
}

func harmless(ctx context.Context) {
	_ = pawl.Now(ctx).After(time.Unix(0, 0))
	rand.New(rand.NewPCG(1, 2)).IntN(6)
	uuid.NewSHA1([16]byte{}, nil)
	http.Header{}.Get("")
	slog.InfoContext(ctx, "")
	library.Log("")
}

type Watch struct{}

func (*Watch) Read(context.Context, int) (time.Time, error) { return time.Now(), nil }

func recorded(ctx context.Context) {
	read := func(context.Context) (time.Time, error) { return time.Now(), nil }
	pawl.Act(ctx, "read", read, pawl.ReadStep)
	pawl.ActOn(ctx, "watch", new(Watch).Read, rand.Int()) // want random
	pawl.Call(ctx, pawl.Actor[*Watch]("a"), (*Watch).Read, 0)
	database.Transact(ctx, nil, "insert", func(_ context.Context, tx *sql.Tx) (sql.Result, error) { return tx.Exec("") })
}

func silenced() {
	_ = time.Now() //pawl:ignore only logged
	_ = time.Now() // want clock
	// pawl:ignore only logged
	_ = time.Now()
	//pawl:ignore
	_ = time.Now() // want clock: .*needs a reason
	store.Stamp()  //pawl:ignore only logged
	store.Measured()
}
