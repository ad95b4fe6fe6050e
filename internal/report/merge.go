package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Merge returns the report of an application from the answers of its shards to an inquiry with Part. It returns ErrNoMethod for a
// subject whose answers cannot be merged, such as the history of an invocation.
//
// Totals are exact. A list of the largest groups is made from those lists of the shards, so the count of a group lacks each shard
// whose own list has no room for that group.
func Merge(q *engine.Inquiry, parts [][]byte) ([]byte, error) {
	merge := mergers[q.Subject]
	if merge == nil {
		return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the report %q cannot be made from those of several shards", q.Subject)}
	}
	return merge(q, parts)
}

type merger func(q *engine.Inquiry, parts [][]byte) ([]byte, error)

var mergers = map[engine.Subject]merger{
	engine.SubjectWaits:     decoding(mergeWaits),
	engine.SubjectProblems:  decoding(mergeProblems),
	engine.SubjectCounts:    decoding(mergeCounts),
	engine.SubjectActors:    decoding(mergeActors),
	engine.SubjectStats:     decoding(mergeStats),
	engine.SubjectTotals:    decoding(mergeTotals),
	engine.SubjectUndos:     decoding(mergeUndos),
	engine.SubjectReach:     decoding(mergeReach),
	engine.SubjectErasure:   decoding(mergeErasures),
	engine.SubjectSearch:    decoding(mergeMatches),
	engine.SubjectRetention: decoding(mergeRetention),
	engine.SubjectIndexes:   decoding(mergeIndexes),
	engine.SubjectReminders: decoding(mergeReminders),
	engine.SubjectSchedules: decoding(mergeSchedules),
	engine.SubjectLimits:    decoding(mergeLimits),
	engine.SubjectReleases:  decoding(mergeReleases),
	engine.SubjectWorkflows: decoding(mergeWorkflows),
	engine.SubjectUses:      decoding(mergeUses),
}

// decoding returns a merger for a function of the decoded parts, which that function may change.
func decoding[Part, Whole any](merge func(*engine.Inquiry, []Part) Whole) merger {
	return func(q *engine.Inquiry, encoded [][]byte) ([]byte, error) {
		parts := make([]Part, len(encoded))
		for i, b := range encoded {
			if err := json.Unmarshal(b, &parts[i]); err != nil {
				return nil, fmt.Errorf("read the report %q of a shard: %w", q.Subject, err)
			}
		}
		return json.Marshal(merge(q, parts))
	}
}

// join appends the elements of more to a list, but adds each one whose key the list has to that element.
func join[T any, K comparable](list, more []T, key func(T) K, add func(sum *T, x T)) []T {
	at := make(map[K]int, len(list))
	for i, x := range list {
		at[key(x)] = i
	}
	for _, x := range more {
		if i, ok := at[key(x)]; ok {
			add(&list[i], x)
		} else {
			at[key(x)], list = len(list), append(list, x)
		}
	}
	return list
}

// interleave is join for lists whose order has a meaning: a new element goes behind the one before it in more.
func interleave[T any, K comparable](list, more []T, key func(T) K, add func(sum *T, x T)) []T {
	next := 0
	for _, x := range more {
		i := slices.IndexFunc(list, func(y T) bool { return key(y) == key(x) })
		if i >= 0 {
			add(&list[i], x)
		} else {
			list, i = slices.Insert(list, next, x), next
		}
		next = max(next, i+1)
	}
	return list
}

func addCounts[K comparable](sum, more map[K]int) {
	for key, n := range more {
		sum[key] += n
	}
}

// later returns the later of two times.
func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// earlier returns the earlier of two times, unless that is zero.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func mergeCounts(_ *engine.Inquiry, parts []Counts) *Counts {
	sum := &parts[0]
	for _, p := range parts[1:] {
		sum.Total += p.Total
		addCounts(sum.ByStatus, p.ByStatus)
		addCounts(sum.ByType, p.ByType)
		sum.More, sum.MoreWaiting, sum.EndedSince = sum.More || p.More, sum.MoreWaiting || p.MoreWaiting, later(sum.EndedSince, p.EndedSince)
	}
	return sum
}

func mergeActors(q *engine.Inquiry, parts [][][]byte) [][]byte {
	return top(slices.Concat(parts...), max(0, q.Query.Limit), bytes.Compare)
}

func mergeUndos(q *engine.Inquiry, parts [][][]Owed) [][]Owed {
	all := make([][]Owed, len(q.Invocations))
	for _, p := range parts {
		for i := range min(len(p), len(all)) {
			all[i] = append(all[i], p[i]...)
		}
	}
	return all
}

func mergeReach(_ *engine.Inquiry, parts []Reach) Reach {
	sum := Reach{}
	for _, p := range parts {
		addCounts(sum, p)
	}
	return sum
}

func mergeErasures(_ *engine.Inquiry, parts []engine.Erasure) engine.Erasure {
	sum := parts[0]
	for _, p := range parts[1:] {
		if sum.Invocations += p.Invocations; p.FilesBy.IsZero() || !sum.FilesBy.IsZero() && p.FilesBy.After(sum.FilesBy) {
			sum.FilesBy = p.FilesBy
		}
	}
	return sum
}

func mergeMatches(_ *engine.Inquiry, parts []Matches) Matches {
	all := []Match{}
	for _, p := range parts {
		all = append(all, p.Items...)
	}
	slices.SortStableFunc(all, func(a, b Match) int {
		return cmp.Or(a.Rank()-b.Rank(), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Actor, b.Actor))
	})
	seen, ofKind := map[Name]bool{}, map[[3]string]int{}
	return Matches{Items: slices.DeleteFunc(all, func(m Match) bool {
		kind := [3]string{m.By, m.Type, m.Field}
		if seen[m.Name] || ofKind[kind] == MostMatches {
			return true
		}
		seen[m.Name] = true
		ofKind[kind]++
		return false
	})}
}

// mergeRetention reports the times from which every shard has its invocations.
func mergeRetention(_ *engine.Inquiry, parts []Retention) Retention {
	sum := parts[0]
	for _, p := range parts[1:] {
		sum.Since, sum.JournalSince, sum.MaxAge = later(sum.Since, p.Since), later(sum.JournalSince, p.JournalSince), min(sum.MaxAge, p.MaxAge)
		sum.Invocations, sum.InJournal = sum.Invocations+p.Invocations, sum.InJournal+p.InJournal
		sum.Bytes, sum.MaxBytes = sum.Bytes+p.Bytes, sum.MaxBytes+p.MaxBytes
		sum.Holes = append(sum.Holes, p.Holes...)
	}
	slices.SortFunc(sum.Holes, func(a, b Hole) int { return a.From.Compare(b.From) })
	return sum
}

func mergeIndexes(_ *engine.Inquiry, parts []Indexes) Indexes {
	all, built := []Index{}, map[[2]string]int{}
	key := func(x Index) [2]string { return [2]string{x.Type, x.Name} }
	for _, p := range parts {
		all = join(all, p.Items, key, func(sum *Index, x Index) { sum.Actors += x.Actors })
		for _, x := range p.Items {
			if !x.Building {
				built[key(x)]++
			}
		}
	}
	for i, x := range all {
		all[i].Building = built[key(x)] < len(parts)
	}
	slices.SortFunc(all, func(a, b Index) int { return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name)) })
	return Indexes{Items: all}
}

func mergeSchedules(q *engine.Inquiry, parts []Schedules) Schedules {
	sum := Schedules{Items: []Schedule{}}
	for _, p := range parts {
		sum.Reminders, sum.Tells, sum.Items = sum.Reminders+p.Reminders, sum.Tells+p.Tells, append(sum.Items, p.Items...)
	}
	slices.SortStableFunc(sum.Items, func(a, b Schedule) int {
		if a.Paused != b.Paused { // a paused one has the zero time
			return b.Due.Compare(a.Due)
		}
		return a.Due.Compare(b.Due)
	})
	sum.Items = sum.Items[:min(len(sum.Items), max(1, q.Query.Limit))]
	return sum
}

func mergeReminders(q *engine.Inquiry, parts [][]engine.ListedReminder) []engine.ListedReminder {
	return engine.FirstReminders(slices.Concat(parts...), q.Query.Limit)
}

// mergeUses chooses among the samples of the shards as a shard chooses among its values, and within the same bounds.
func mergeUses(_ *engine.Inquiry, parts [][]*Use) []*Use {
	var all Uses
	counts := map[[2]string]int{}
	for _, u := range slices.Concat(parts...) {
		all.Add(u.Kind, u.Name, u.Where, nil)
		for _, s := range u.Samples {
			all.Add(u.Kind, u.Name, s.Where, s.Value)
		}
		key := [2]string{string(u.Kind), u.Name}
		counts[key] += u.Count
		all.byName[key].Omitted += u.Omitted
	}
	for key, n := range counts {
		all.byName[key].Count = n
	}
	return all.All()
}
