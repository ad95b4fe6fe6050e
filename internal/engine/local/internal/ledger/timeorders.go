package ledger

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The ids of runs are random, so in the order of the keys a few new runs change every stretch of a map. Other maps list the runs by time,
// and a backup follows those (decision 238).

// IDSize is the length of the id of a run, with which its keys in TimeOrder.Maps begin.
const IDSize = idSize

// TimeOrder is a map that leads to the entries of runs in the order of time.
type TimeOrder struct {
	Index string
	// Maps have the entries of a run. The first has one entry for each run.
	Maps []string
	// RunIn returns the run to which an entry of the index leads, if it leads to any.
	RunIn func(key string, value []byte) (_ ListedRun, isRun bool)
	// IndexKeyOf returns the key in the index that belongs to the head of a run's first entry. It is nil if the index has exactly one
	// entry for each run.
	IndexKeyOf func(head []byte) string
}

// ListedRun is an entry of TimeOrder.Index.
type ListedRun struct {
	ID       engine.ID
	Key      string // of the run in TimeOrder.Maps
	IndexKey string
	When     time.Time // of a lapse
}

// TimeOrders has the stored invocations by their last change, and the ended runs and keys by their lapse.
var TimeOrders = []*TimeOrder{
	{Index: mapRecent, Maps: []string{mapStored, mapParts}, RunIn: storedIn},
	{Index: mapDue, Maps: []string{mapEndedRuns, mapEndedRows, mapRuns}, RunIn: lapsingIn, IndexKeyOf: lapseKeyOf},
	{Index: mapEndedKeys, Maps: []string{mapKeySlots}, RunIn: endedKeyIn},
}

// RunInTimeOrder returns the key of the run, if an entry is in one of TimeOrder.Maps.
func RunInTimeOrder(e record.Entry) (run string, isInOrder bool) {
	isInOrder = slices.ContainsFunc(TimeOrders, func(o *TimeOrder) bool { return slices.Contains(o.Maps, e.Map) })
	return e.Key[:min(len(e.Key), idSize)], isInOrder
}

func storedIn(key string, value []byte) (ListedRun, bool) {
	if len(value) != idSize {
		return ListedRun{}, false
	}
	return ListedRun{ID: firstID(string(value)), Key: string(value), IndexKey: key}, true
}

func lapsingIn(key string, value []byte) (ListedRun, bool) {
	due, err := decodeDue(engine.Field{Key: engine.Key{Entry: key}, Value: value})
	if err != nil || due.Kind != RunLapses {
		return ListedRun{}, false
	}
	return ListedRun{ID: due.ID, Key: idKey(due.ID), IndexKey: key, When: due.When}, true
}

func lapseKeyOf(head []byte) string {
	x, err := decodeEndedRun(engine.ID{}, head)
	if err != nil {
		return ""
	}
	return dueKey(x.Lapses(), lapseID(x.ID))
}
