package structcopy

import (
	"math/big"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

type lines struct{ Cents []int }

type bill struct {
	lines
	Fees    map[string]any
	Parts   [1]*lines
	Amount  *big.Int
	Due     time.Time
	Self    *bill
	Empty   []int
	Missing []int
	Opaque  *strings.Builder
	Client  *lines `json:"-"`
	cache   *lines
}

func aBill() *bill {
	b := &bill{
		lines: lines{[]int{1}}, Fees: map[string]any{"card": []any{2}, "none": nil}, Parts: [1]*lines{{[]int{3}}}, Amount: big.NewInt(4), Due: time.Unix(5, 0),
		Empty: []int{}, Opaque: &strings.Builder{}, Client: &lines{}, cache: &lines{},
	}
	b.Self = b
	return b
}

func TestOf(t *testing.T) {
	first := aBill()
	own := Of(first)
	if !reflect.DeepEqual(own, first) || own.Self != own || own.Client != first.Client || own.cache != first.cache || own.Opaque != first.Opaque {
		t.Fatalf("the copy of %+v is %+v", first, own)
	}
	own.Cents[0], own.Fees["card"].([]any)[0], own.Fees["new"], own.Parts[0].Cents[0] = 0, 0, 0, 0
	if own.Amount.SetInt64(9); !reflect.DeepEqual(first, aBill()) {
		t.Errorf("a change of the copy has led to %+v", first)
	}
	if locked := new(struct {
		sync.Mutex
		Name string
	}); Of(locked) != locked {
		t.Error("a lock is copied")
	}
	if Of[any](nil) != nil {
		t.Error("the copy of nil is a value")
	}
}
