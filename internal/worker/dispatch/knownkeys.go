package dispatch

import "github.com/pawl-go/pawl/internal/contract/engine"

// knownKeys has the filters of the keys of maps in one worker: the pure part of newkeys.go. It bounds their memory.
// Worker.mu guards it.
type knownKeys struct {
	byActor map[*actor]map[string]*knownMap
	free    int // bytes of the budget
}

func newKnownKeys(budget int) knownKeys {
	return knownKeys{byActor: map[*actor]map[string]*knownMap{}, free: budget}
}

// knownMap knows which keys one map may have. Its filter has all keys that the actor has written since the knownMap was made,
// and those that the scan has found so far. It may have more: keys that are deleted, or whose writes were refused.
type knownMap struct {
	of      *actor
	filter  keyFilter
	scan    scanState
	next    string // the scan has seen all keys below it
	limit   int    // of the next page
	deletes int
}

type scanState uint8

const (
	scanning scanState = iota
	scanned
	unscanned // the map is left to the engine, since its filter would cost too much, or the knownMap was dropped
)

const (
	knownKeysBudget = 32 << 20 // bytes, for about ten million keys
	knownMapBytes   = 512      // estimates the memory of a knownMap without its filter

	firstKeysPage, largestKeysPage = 16, 1024
	// largestScannedEntry bounds the average bytes of the entries of a page, since a scan brings the values along.
	largestScannedEntry = 1 << 10
	// leastWornKeys is the size from which a filter is made anew when most of its keys are deleted.
	leastWornKeys = 1 << 16
	// evictionSample bounds the actors at which one search for room looks.
	evictionSample = 16
)

// lacks reports whether the map certainly has no such key. m may be nil.
func (m *knownMap) lacks(key string) bool {
	return m != nil && (m.scan == scanned || m.scan == scanning && key < m.next) && !m.filter.mayHave(hashOfKey(key))
}

// find returns nil for a map that is not known.
func (k *knownKeys) find(a *actor, field string) *knownMap { return k.byActor[a][field] }

// begin returns a knownMap whose scan is to begin, or nil if there is no room.
func (k *knownKeys) begin(a *actor, field string) *knownMap {
	if !k.reserve(a, knownMapBytes) {
		return nil
	}
	if k.byActor[a] == nil {
		k.byActor[a] = map[string]*knownMap{}
	}
	m := &knownMap{of: a, limit: firstKeysPage}
	k.byActor[a][field] = m
	return m
}

// reserve takes bytes from the budget for an actor. It drops the filters of other, idle actors for that, but never those of busy ones, which would only scan again.
func (k *knownKeys) reserve(own *actor, bytes int) bool {
	seen := 0
	for a := range k.byActor {
		if seen++; bytes <= k.free || seen > evictionSample {
			break
		}
		if a.box == nil && a != own {
			k.forget(a)
		}
	}
	if bytes > k.free {
		return false
	}
	k.free -= bytes
	return true
}

// add notes a key, or gives the map up if there is no room for that.
func (k *knownKeys) add(m *knownMap, key string) {
	hash := hashOfKey(key)
	if m.scan == unscanned || m.filter.mayHave(hash) {
		return
	}
	if m.filter.isFull() {
		if !k.reserve(m.of, m.filter.growth()) {
			k.giveUp(m)
			return
		}
		m.filter.grow()
	}
	m.filter.add(hash)
}

// giveUp frees the filter of m. While m stays in byActor, no further scan of its map begins.
func (k *knownKeys) giveUp(m *knownMap) {
	k.free += m.filter.bytes()
	*m = knownMap{scan: unscanned}
}

func (k *knownKeys) forgetMap(a *actor, field string) {
	k.giveUp(k.byActor[a][field])
	k.free += knownMapBytes
	if delete(k.byActor[a], field); len(k.byActor[a]) == 0 {
		delete(k.byActor, a)
	}
}

// forget drops all that is known of an actor: it leaves, or something else than its attempts here may have written its state.
func (k *knownKeys) forget(a *actor) {
	for field := range k.byActor[a] {
		k.forgetMap(a, field)
	}
}

// noteWrites takes writes of an actor that are recorded or posted. A scan that begins later finds them in the engine.
func (k *knownKeys) noteWrites(a *actor, writes []engine.Write) {
	if k.byActor[a] == nil {
		return
	}
	for i := range writes {
		switch w, m := &writes[i], k.find(a, writes[i].Field); {
		case m == nil || !w.InMap:
		case w.Op == engine.Put:
			k.add(m, w.Entry)
		case w.Op == engine.Clear && (m.scan == unscanned || m.filter.keys >= leastWornKeys):
			k.forgetMap(a, w.Field)
		case w.Op == engine.Delete:
			if m.deletes++; m.filter.keys >= leastWornKeys && m.deletes > m.filter.keys/2 {
				k.forgetMap(a, w.Field)
			}
		}
	}
}

// notePage takes the answer to the scan of m that asked for limit entries, beginning with from.
func (k *knownKeys) notePage(m *knownMap, from string, limit int, page []engine.Field) {
	if m.scan != scanning || m.next != from { // it was dropped meanwhile, or another branch of the method was first
		return
	}
	bytes := 0
	for i := range page {
		k.add(m, page[i].Entry)
		bytes += len(page[i].Entry) + len(page[i].Value)
	}
	switch {
	case m.scan == unscanned:
	case len(page) < limit:
		m.scan, m.next = scanned, ""
	case bytes > len(page)*largestScannedEntry:
		k.giveUp(m)
	default:
		m.next, m.limit = page[len(page)-1].Entry+"\x00", min(2*limit, largestKeysPage)
	}
}
