package walk

import (
	"math"
	"testing"
)

// TestUint128: the numbers exceed 64 bits, and saturate at the maximum.
func TestUint128(t *testing.T) {
	x := uint128{0, math.MaxUint64}
	x.add(uint128{0, 1})
	if got, want := x.big().String(), "18446744073709551616"; got != want {
		t.Errorf("2^64 is %s, want %s", got, want)
	}
	x = uint128{math.MaxUint64, math.MaxUint64}
	x.add(x)
	if x != (uint128{math.MaxUint64, math.MaxUint64}) {
		t.Errorf("the maximum overflowed: %v", x)
	}
}
