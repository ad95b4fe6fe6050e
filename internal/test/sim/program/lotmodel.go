package program

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// lot has the stored fields of a lot. The values in indexes are digits, so they sort as text, and behind the "" of a field that is not stored.
type lot map[string]string

// lotSearch is a search, with what the model needs to answer it.
type lotSearch struct {
	engine.Search
	index  []engine.Column
	sorted []string // the fields that order the rows
	after  []string // the place of the cursor: the values of those fields, and the id
}

// lotRow is a row of a page.
type lotRow struct {
	place []string
	text  string
}

func someLotSearch(r *rand.Rand) lotSearch {
	q := lotSearch{index: lotIndexes[r.IntN(len(lotIndexes))]}
	q.Type, q.Limit, q.Descending, q.Count = lotType, 1+r.IntN(3), r.IntN(2) == 0, r.IntN(5) == 0
	for _, c := range q.index {
		if c.Equals != nil {
			q.Where = append(q.Where, engine.Equality{Column: c.Name, Value: c.Equals})
		} else {
			q.sorted = append(q.sorted, c.Name)
		}
	}
	for ; len(q.sorted) > 1 && r.IntN(2) == 0; q.sorted = q.sorted[1:] {
		q.Where = append(q.Where, engine.Equality{Column: q.sorted[0], Value: []byte(someDigit(r))})
	}
	switch q.Index = q.sorted[0]; r.IntN(5) {
	case 0:
		q.Value = []byte(someDigit(r))
	case 1:
		q.From = []byte(someDigit(r))
	case 2:
		q.From, q.Below = []byte("1"), []byte("3")
	}
	if q.Count {
		q.sorted = q.sorted[:1]
	} else {
		q.Fields = []string{fieldWrite, fieldPrice}
	}
	return q
}

// finds reports whether the search, on any of its pages, has a lot.
func (q *lotSearch) finds(l lot) bool {
	value := func(name string) string {
		return cmp.Or(l[name], string(q.index[slices.IndexFunc(q.index, func(c engine.Column) bool { return c.Name == name })].Unset))
	}
	v := value(q.Index)
	return slices.ContainsFunc(q.index, func(c engine.Column) bool { return l[c.Name] != "" }) &&
		!slices.ContainsFunc(q.Where, func(w engine.Equality) bool { return value(w.Column) != string(w.Value) }) &&
		(q.Value == nil || v == string(q.Value)) && v >= string(q.From) && (q.Below == nil || v < string(q.Below))
}

// rows returns the rows of some lots from the cursor on.
func (q *lotSearch) rows(lots map[string]lot) (rows []lotRow) {
	counts := map[string]int{}
	for id, l := range lots {
		if !q.finds(l) {
			continue
		}
		row := lotRow{text: fmt.Sprint(id, " ", cmp.Or(l[q.Index], "null"), " ", []string{l[fieldWrite], l[fieldPrice]})}
		for _, name := range q.sorted {
			row.place = append(row.place, l[name])
		}
		row.place = append(row.place, id)
		counts[l[q.Index]]++
		rows = append(rows, row)
	}
	if q.Count {
		rows = nil
		for value, n := range counts {
			rows = append(rows, lotRow{[]string{value}, fmt.Sprint(n, " ", cmp.Or(value, "null"), " []")})
		}
	}
	compare := func(a, b []string) int {
		if q.Descending {
			return slices.Compare(b, a)
		}
		return slices.Compare(a, b)
	}
	slices.SortFunc(rows, func(a, b lotRow) int { return compare(a.place, b.place) })
	return slices.DeleteFunc(rows, func(row lotRow) bool { return q.after != nil && compare(row.place, q.after) <= 0 })
}

// lotsAfter returns the lots after some writes.
func lotsAfter(writes []lotWrite) map[string]lot {
	lots := map[string]lot{}
	for _, w := range writes {
		if lots[w.id] == nil {
			lots[w.id] = lot{}
		}
		maps.Copy(lots[w.id], w.fields)
	}
	return lots
}

// states returns what a search may see if it began after some writes: one state for each number of writes, the earliest first. With
// shards, their mixtures follow.
func (m *lotWorld) states(least int, hasShards bool) (all []map[string]lot) {
	for n := least; n <= len(m.writes); n++ {
		all = append(all, lotsAfter(m.writes[:n]))
	}
	for n := least; hasShards && n < len(m.writes); n++ {
		id := m.writes[n].id
		written := lotsAfter(m.writes[:n+1])[id]
		for _, other := range all {
			if before, _ := strconv.Atoi(other[id][fieldWrite]); before <= n && len(all) < 1<<12 {
				mixed := maps.Clone(other)
				mixed[id] = written
				all = append(all, mixed)
			}
		}
	}
	return all
}

// judge returns the place of the last row of a page, or an error if no state explains the page. The search began after least writes.
func (m *lotWorld) judge(q *lotSearch, page engine.Hits, least int, hasShards bool) (last []string, _ error) {
	m.Lock()
	defer m.Unlock()
	var got []string
	for _, h := range page.Items {
		got = append(got, fmt.Sprintf("%s %s %s", cmp.Or(h.ID, strconv.Itoa(h.Count)), h.Value, h.Fields))
	}
	states := m.states(least, hasShards)
	for i, lots := range states {
		rows := q.rows(lots)
		shown := rows[:min(len(rows), q.Limit)]
		if (page.Next != "") != (len(rows) > len(shown)) || !slices.EqualFunc(shown, got, func(row lotRow, text string) bool { return row.text == text }) {
			continue
		}
		if !hasShards {
			m.certain = max(m.certain, least+i)
		}
		if len(shown) == 0 {
			return nil, nil
		}
		m.counts.LotPages++
		m.counts.LaterPages += min(len(q.after), 1)
		m.counts.RacingPages += min(len(states)-1, 1)
		return shown[len(shown)-1].place, nil
	}
	return nil, fmt.Errorf("the search %+v after %v gets %q with the next cursor %q, which fits no state after %d to %d writes; the first has %v",
		q.Search, q.after, got, page.Next, least, len(m.writes), q.rows(states[0]))
}
