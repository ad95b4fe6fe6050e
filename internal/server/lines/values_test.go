package lines

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestMarksTravelAsWhiteSpace(t *testing.T) {
	t.Parallel()
	in, err := Decode([]byte(`{"op":"end","value":"1","set":{"a":[2],"b":3},"tail":{"input":4},"marks":{"value":"0i",".a":"0S,1é","tail":"0z"}}`))
	if err != nil {
		t.Fatal(err)
	}
	if plain := encode([]json.RawMessage{in.Value, in.Set["a"], in.Tail.Input}); string(plain) != `["1",[2],4]` {
		t.Errorf("other readers see %s", plain)
	}
	out := &Message{Op: "run", Target: Target{Input: in.Tail.Input}, Value: in.Value, Body: Body{State: in.Set}}
	const want = `{"op":"run","input":4,"value":"1","state":{"a":[2],"b":3},"marks":{".a":"0S,1é","input":"0z","value":"0i"}}` + "\n"
	for range 2 { // Append does not change the message
		if got := string(out.Append(nil)); got != want {
			t.Errorf("the line is %s", got)
		}
	}
}

func TestIntegerKeysAreScannedAsNumbers(t *testing.T) {
	t.Parallel()
	const seed, size, limit = 1, 20_000, 256
	random := rand.New(rand.NewPCG(seed, 0))
	for name, key := range map[string]func(i int64) int64{
		"dense":      func(i int64) int64 { return i - size/2 },
		"times":      func(i int64) int64 { return 1_700_000_000_000 + i*977 },
		"any length": func(int64) int64 { return int64(random.Uint64()) >> random.IntN(64) },
		"few":        func(i int64) int64 { return i%21 - 10 },
	} {
		var want []int64
		for i := range int64(size) {
			want = append(want, key(i))
		}
		slices.Sort(want)
		want = slices.Compact(want)
		var fields []engine.Field
		for _, n := range want {
			fields = append(fields, engine.Field{Key: engine.Key{Entry: strconv.FormatInt(n, 10)}})
		}
		slices.SortFunc(fields, func(a, b engine.Field) int { return strings.Compare(a.Entry, b.Entry) })
		reads := 0
		read := byNumber(func(from string, limit int) ([]engine.Field, error) {
			i, _ := slices.BinarySearchFunc(fields, from, func(c engine.Field, key string) int { return strings.Compare(c.Entry, key) })
			reads++
			return fields[i:min(i+limit, len(fields))], nil
		})
		middle := len(want) / 3
		for from, want := range map[string][]int64{"": want, strconv.FormatInt(want[middle], 10): want[middle:]} {
			var got []int64
			for more := true; more; {
				page, _ := read.scan(from, limit)
				for _, c := range page {
					n, _ := strconv.ParseInt(c.Entry, 10, 64)
					got, from = append(got, n), c.Entry+"\x00"
				}
				more = len(page) == limit
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s, seed %d: %d keys in another order than the %d numbers", name, seed, len(got), len(want))
			}
		}
		t.Logf("%s: %d reads for %d keys", name, reads, len(want))
	}
}
