package lines

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// byNumber reads a map whose keys are decimal integers in the order of the numbers. The function
// reads in the order of the keys' bytes, which is the same for keys of one length and sign, so
// there is a pass for each length. It returns fewer than limit entries only at the end.
type byNumber func(from string, limit int) ([]engine.Field, error)

// scan returns the first entries from a key on, or behind it if it ends with a zero byte.
func (read byNumber) scan(from string, limit int) (found []engine.Field, err error) {
	first, behind := strings.CutSuffix(from, "\x00")
	if first == "" || first[0] == '-' {
		if found, err = read.negative(first, limit+1); err != nil {
			return nil, err
		}
	}
	start := first
	if first == "" || first[0] == '-' {
		start = "0"
	}
	for length := len(start); length > 0 && len(found) <= limit; start = "" {
		if found, length, err = read.pass(found, length, start, limit+1); err != nil {
			return nil, err
		}
	}
	if behind && len(found) > 0 && found[0].Entry == first {
		found = found[1:]
	}
	return found[:min(len(found), limit)], nil
}

// pass appends the entries whose keys have a length and no sign, until there are limit. Next is
// a greater length up to which there are no further keys, or 0 if no key is longer.
func (read byNumber) pass(found []engine.Field, length int, from string, limit int) (_ []engine.Field, next int, _ error) {
	if from > "0" {
		next = length + 1 // the keys before from are not seen
	}
	for from = max(from, "0"); len(found) < limit; {
		page, err := read(from, maxPage)
		if err != nil {
			return nil, 0, err
		}
		for _, c := range page {
			if n := len(c.Entry); n == length {
				found = append(found, c)
			} else if n > length && (next == 0 || n < next) {
				next = n
			}
		}
		if len(page) < maxPage {
			break
		}
		last := page[maxPage-1].Entry
		if from = last + "\x00"; len(last) > length && last[length] <= '9' && strings.HasPrefix(page[0].Entry, last[:length]) {
			from, next = last[:length]+"\x7f", length+1 // all other keys with this beginning are too long
		}
	}
	return found, next, nil
}

// negative returns the first entries with a sign from a key on. Their order is the reverse of
// that of the bytes, so it reads ever wider ranges that end at the key, and at last all of them.
func (read byNumber) negative(first string, limit int) ([]engine.Field, error) {
	for n := len(first) - 1; n > 0; n-- {
		found, err := read.longest(first[:n], first, limit, func(key string) bool { return len(key) == len(first) })
		if err != nil || len(found) == limit {
			return found, err
		}
	}
	return read.longest("-", "-\x7f", limit, func(key string) bool { return first == "" || longerFirst(first, key) <= 0 })
}

// longest returns the first of the wanted entries in a range of keys, in the order of longerFirst.
func (read byNumber) longest(from, last string, limit int, wanted func(key string) bool) (found []engine.Field, _ error) {
	for {
		page, err := read(from, maxPage)
		if err != nil {
			return nil, err
		}
		for _, c := range page {
			if c.Entry <= last && wanted(c.Entry) {
				found = append(found, c)
			}
		}
		slices.SortFunc(found, func(a, b engine.Field) int { return longerFirst(a.Entry, b.Entry) })
		if found = found[:min(len(found), limit)]; len(page) < maxPage || page[maxPage-1].Entry >= last {
			return found, nil
		}
		from = page[maxPage-1].Entry + "\x00"
	}
}

// longerFirst compares negative integers.
func longerFirst(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(b, a)) }
