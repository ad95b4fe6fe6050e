package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pawl-go/pawl"
)

// Document is an actor with 4 kB of state.
type Document struct {
	body  pawl.Value[[]byte]
	views pawl.Value[int]
}

// Put sets the body, and returns its seed.
func (d *Document) Put(ctx context.Context, seed int) (int, error) {
	d.body.Set(ctx, noise(seed, 4000))
	return seed, nil
}

// View counts views, and returns the length of the body.
func (d *Document) View(ctx context.Context, views int) (int, error) {
	d.views.Set(ctx, d.views.Get(ctx)+views)
	return len(d.body.Get(ctx)), nil
}

const order pawl.Workflow[[]byte, int] = "order"

func awaitPayment(ctx context.Context, _ []byte) (int, error) { return pawl.Receive[int](ctx, "paid") }

// noise returns bytes that have a size in JSON, and do not compress.
func noise(seed, size int) []byte {
	b := make([]byte, size*3/4)
	_, _ = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16)}).Read(b) // it never fails
	return b
}

func id(i int) string { return fmt.Sprintf("%08d", i) }

// expect returns a function that checks a result.
func expect(want int) func(int, error) error {
	return func(got int, err error) error {
		if err == nil && got != want {
			return fmt.Errorf("the result is %d, want %d", got, want)
		}
		return err
	}
}

// shuffled returns op for the numbers below n in a random order.
func shuffled(n int, op func(context.Context, int) error) func(context.Context, int) error {
	numbers := rand.New(rand.NewPCG(1, uint64(n))).Perm(n)
	return func(ctx context.Context, i int) error { return op(ctx, numbers[i]) }
}

func put(ctx context.Context, i int) error {
	return expect(i)(pawl.Call(ctx, pawl.Actor[*Document](id(i)), (*Document).Put, i, pawl.Key("put")))
}

func view(ctx context.Context, i int) error {
	return expect(3000)(pawl.Call(ctx, pawl.Actor[*Document](id(i)), (*Document).View, 1))
}

func start(ctx context.Context, i int) error { return order.Start(ctx, id(i), noise(i, 2000)).Err() }

func pay(ctx context.Context, i int) error {
	if err := pawl.Offer(ctx, order.Ref(id(i)), "paid", i); err != nil {
		return err
	}
	return result(ctx, i)
}

func result(ctx context.Context, i int) error { return expect(i)(order.Attach(ctx, id(i)).Wait(ctx)) }

// slowRead is the time that the slow rows add to each read of the shelf.
const slowRead = 20 * time.Millisecond

// documents measures a store of n actors.
func (s *site) documents(ctx context.Context, n int) map[string]cost {
	rows := map[string]cost{}
	s.restart(ctx)
	rows["put"] = s.each(ctx, 0, n, put)
	rows["new keeper"] = s.takeOver(ctx)
	s.settle(ctx)
	rows["repeated key"] = s.each(ctx, 0, n/5, put)
	sample, viewAny := min(n/4, 8000), shuffled(n, view)
	s.each(ctx, 0, sample, viewAny) // fills the cache
	rows["call"] = s.each(ctx, sample, sample, viewAny)
	return rows
}

// orders measures a store of n waiting runs, of which two thirds end.
func (s *site) orders(ctx context.Context, n int) map[string]cost {
	rows := map[string]cost{}
	sample, ended := min(n/8, 2000), n*2/3
	s.restart(ctx)
	rows["fill"] = s.each(ctx, 0, n, start)
	s.settle(ctx)
	s.each(ctx, n, sample, start) // fills the cache
	rows["start"] = s.each(ctx, n+sample, sample, start)
	s.readDelay.Store(int64(slowRead))
	rows["slow start"] = s.each(ctx, n+2*sample, sample, start)
	rows["slow offer"] = s.each(ctx, 0, sample, pay)
	s.readDelay.Store(0)
	rows["offer"] = s.each(ctx, sample, ended-sample, pay)
	s.settle(ctx)
	rows["result"] = s.each(ctx, 0, ended, shuffled(ended, result))
	return rows
}
