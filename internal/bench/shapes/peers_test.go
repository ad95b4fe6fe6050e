//go:build peers

package main

import "testing"

func TestServersOfPeersCompleteOrders(t *testing.T) {
	all := report(t, options{shapes: "order", sides: "kafka,temporal,temporal-local,restate", periods: 1})
	for _, name := range []string{"temporal", "temporal-local", "restate"} {
		if f := all["order / "+name]; f.Lead == 0 || f.Lead != all["order / kafka"].PerS/f.PerS || f.Peak == 0 {
			t.Errorf("%s: want the ratio to the first side, and the memory: %v", name, all)
		}
	}
}
