package shop

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/pawl-go/pawl"
)

func orderMatters(ctx context.Context, m map[string]int) (text string) {
	for k := range m { // want order: .*slices.Sorted\(maps.Keys
		if err := pawl.Sleep(ctx, k, 1); err != nil {
			return ""
		}
	}
	sleep := func(name string) error { return pawl.Sleep(ctx, name, 1) }
	for k := range m { // want order
		_ = sleep(k)
	}
	for k := range maps.Keys(m) { // want order
		text += k
	}
	var b strings.Builder
	for k := range m { // want order
		_, _ = b.WriteString(k)
	}
	var keys []string
	for k := range m { // want order
		keys = append(keys, k)
	}
	text = keys[0]
	slices.Sort(keys)
	keys = slices.Collect(maps.Keys(m)) // want order
	sum, n, inverse := 0.0, 0, map[int]string{}
	for _, v := range m { // want order
		sum += float64(v) / 3
	}
	for k, v := range m { // want order
		inverse[v] = k
	}
	for k := range m { // want order
		n++
		m[k] = n
	}
	for _, v := range m { // want order
		n += v
		break
	}
	for k, v := range m { // want order
		if v > n {
			n, text = v, k
		}
	}
	for _, v := range m { // want order
		if v > 0 {
			n = 1
		} else {
			n = 2
		}
	}
	return first(m)
}

func first[M ~map[string]int](m M) string {
	for k := range m { // want order
		return k
	}
	return ""
}

func orderIsHarmless(ctx context.Context, m map[string]int) bool {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		pawl.Sleep(ctx, k, 1)
	}
	for range m {
		pawl.Sleep(ctx, "each", 1)
	}
	var keys []string
	for k, v := range m {
		if v == 0 {
			continue
		}
		keys = append(keys, strings.ToUpper(k))
	}
	if len(keys) > 1 {
		sort.Strings(keys)
	}
	values := slices.Collect(maps.Values(m))
	sort.Sort(sort.IntSlice(values))
	sum, most, least, copied, set := 0, 0, 0, maps.Collect(maps.All(m)), map[int]struct{}{}
	for k, v := range maps.All(m) {
		double := 2 * v
		sum += double
		most = max(most, v)
		if v < least {
			least = v
		}
		copied[k] = copied[k] + v
		set[v] = struct{}{}
		delete(m, k)
		slog.InfoContext(ctx, k)
	}
	found := false
	for _, v := range m {
		if v > 0 {
			found = true
			break
		}
	}
	for _, v := range m {
		if v < 0 {
			return false
		}
	}
	return found
}
