package human

import (
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"
)

// term matches a number and its unit at the beginning of a text.
var term = regexp.MustCompile(`^(\d{1,30}(?:\.\d{0,30})?|\.\d{1,30}) *(\pL*) *`)

var timeUnits = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond, "ms": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
	"d": day, "day": day, "days": day, "w": 7 * day, "week": 7 * day, "weeks": 7 * day,
}

const day = 24 * time.Hour

// Duration reads numbers with units from ns to weeks, such as "90s", "1h30m", "1.5d" or "7 days",
// after an optional sign. A day has 24 hours. Only 0 needs no unit, and "M" is refused, since it
// may mean months. The other SDKs read the same: testdata/durations.json.
func Duration(text string) (time.Duration, error) {
	rest, negative := strings.CutPrefix(strings.TrimSpace(text), "-")
	if !negative {
		rest = strings.TrimPrefix(rest, "+")
	}
	if rest == "0" {
		return 0, nil
	}
	sum := new(big.Int)
	for more := true; more; more = rest != "" {
		m := term.FindStringSubmatch(rest)
		if m == nil || m[2] == "M" || timeUnits[strings.ToLower(m[2])] == 0 {
			return 0, fmt.Errorf("%q is not a duration: write a number with a unit, such as 500ms, 30s, 15m, 1h30m or 7d", text)
		}
		sum.Add(sum, times(m[1], int64(timeUnits[strings.ToLower(m[2])])))
		rest = rest[len(m[0]):]
	}
	if negative {
		sum.Neg(sum)
	}
	if !sum.IsInt64() {
		return 0, fmt.Errorf("%q is longer than 292 years", text)
	}
	return time.Duration(sum.Int64()), nil
}

var sizeUnits = map[string]int64{
	"": 1, "b": 1, "byte": 1, "bytes": 1, "kb": 1e3, "mb": 1e6, "gb": 1e9, "tb": 1e12,
	"k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40,
	"ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40,
	"kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
}

// Size reads a number of bytes, such as "4096", "64MiB", "500M" or "1.5 GB", in any case. kB, MB, GB
// and TB are powers of 1,000; the other units are powers of 1,024.
func Size(text string) (int64, error) {
	plain := strings.TrimPrefix(strings.TrimSpace(text), "+")
	m := term.FindStringSubmatch(plain)
	if m != nil && m[0] == plain {
		unit := sizeUnits[strings.ToLower(m[2])]
		if n := times(m[1], unit); n.IsInt64() && (unit > 1 || unit == 1 && !strings.Contains(m[1], ".")) {
			return n.Int64(), nil
		}
	}
	return 0, fmt.Errorf("%q is not a size: write bytes, or a number with a unit, such as 64MiB or 1GB", text)
}

// times returns the product of a decimal number and a unit, rounded down.
func times(number string, unit int64) *big.Int {
	r, _ := new(big.Rat).SetString(number) // term has matched it
	r.Mul(r, big.NewRat(unit, 1))
	return new(big.Int).Quo(r.Num(), r.Denom())
}
