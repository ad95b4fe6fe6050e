package main

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(roles)
	os.Exit(m.Run())
}

// The soak runs with a few messages.
func TestSoak(t *testing.T) {
	o := options{messages: 200_000, seed: rand.Uint64(), progress: t.Output()}
	if testing.Short() {
		o.messages = 20_000
	}
	t.Logf("seed %d", o.seed)
	r, err := soak(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(r)
	if r.sent < uint64(o.messages) {
		t.Errorf("%d of %d sent", r.sent, o.messages)
	}
	if err := r.verdict(); err != nil {
		t.Error(err)
	}
}

// verdict rejects results with lost, repeated or missing messages.
func TestVerdict(t *testing.T) {
	good := result{sent: 10, handled: 8, refused: 1, dropped: 1, cuts: 1}
	if err := good.verdict(); err != nil {
		t.Error(err)
	}
	for _, spoil := range []func(*result){
		func(r *result) { r.handled-- }, func(r *result) { r.dropped++ }, func(r *result) { r.cuts = 0 },
		func(r *result) { r.wrongs = []string{"1 after 1"} }, func(r *result) { r.handled, r.dropped = 1, 8 },
	} {
		bad := good
		if spoil(&bad); bad.verdict() == nil {
			t.Errorf("%+v passes", bad)
		}
	}
	var w witness
	for _, n := range []uint64{1, 2, 5, 5, 4, 6} {
		if err := w.handle(nil, numbered(n)); err != nil {
			t.Error(err)
		}
	}
	if got := strings.Join(w.seen(), ", "); got != "5 after 5, 4 after 5" {
		t.Error(got)
	}
}
