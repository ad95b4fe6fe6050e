package audit

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Type is the type of the actors that have the trail. Every release keeps applications from hosting it, and leaves it out of its lists of types.
const Type = "pawl.audit"

// The maps of those actors.
const (
	actsMap  = "acts"
	indexMap = "actors"
)

// The bounds of an act. They keep a page of entries below the size of a message.
const (
	mostObjects = 1000
	mostDetails = 32
	longestName = 1024      // bytes of a type or an id
	longestText = 500       // bytes of any other text
	largestAct  = 256 << 10 // bytes of its JSON

	pageSize = 128 // entries that are read at once
)

// Actor returns the actor that has the trail of a shard: the first number that belongs to that shard. A restore into a multiple of
// the shards therefore moves each actor to a shard whose actor it is.
func Actor(shard, among int) engine.Actor {
	for n := 0; ; n++ {
		if a := (engine.Actor{Type: Type, ID: strconv.Itoa(n)}); a.Shard(among) == shard {
			return a
		}
	}
}

// clip returns at most so many bytes of a text, as JSON would store them.
func clip(text string, most int) string {
	if !utf8.ValidString(text) {
		text = string([]rune(text))
	}
	if len(text) <= most {
		return text
	}
	for !utf8.RuneStart(text[most]) {
		most--
	}
	return text[:most]
}

// bounded returns a copy of the act with texts, details and objects within their bounds.
func (a *Act) bounded() Act {
	b := *a
	b.Person, b.Action, b.Code = clip(a.Person, longestText), clip(a.Action, longestText), clip(a.Code, longestText)
	b.Details = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(a.Details))[:min(len(a.Details), mostDetails)] {
		b.Details[clip(name, longestText)] = clip(a.Details[name], longestText)
	}
	b.keepObjects(mostObjects)
	b.Objects = slices.Clone(b.Objects)
	for i := range b.Objects {
		o := &b.Objects[i]
		o.Type, o.ID, o.Invocation = clip(o.Type, longestName), clip(o.ID, longestName), clip(o.Invocation, longestText)
	}
	return b
}

func (a *Act) keepObjects(n int) {
	if n < len(a.Objects) {
		a.Objects, a.More = a.Objects[:n], a.More+len(a.Objects)-n
	}
}

// Writes returns the writes that store the act in an [Actor], or replace it there.
func (a *Act) Writes() []engine.Write {
	b := a.bounded()
	value, _ := json.Marshal(&b) // it has only texts, numbers and present times
	for len(value) > largestAct && len(b.Objects) > 0 {
		b.keepObjects(len(b.Objects) / 2)
		value, _ = json.Marshal(&b)
	}
	writes := []engine.Write{{Op: engine.Put, Key: actKey(a.ID), Value: value}}
	for _, k := range b.indexKeys() {
		writes = append(writes, engine.Write{Op: engine.Put, Key: k, Value: []byte("1")})
	}
	return writes
}

func actKey(id string) engine.Key { return engine.Key{Field: actsMap, Entry: id, InMap: true} }

func (a *Act) indexKeys() (keys []engine.Key) {
	seen := map[string]bool{"": true}
	for _, o := range a.Objects {
		if digest := o.digest(); !seen[digest] {
			seen[digest] = true
			keys = append(keys, engine.Key{Field: indexMap, Entry: digest + a.ID, InMap: true})
		}
	}
	return keys
}

// decode returns the act with an ID. A value that is no act yields one with the action "unreadable", so that it hides no other act.
func decode(id string, value []byte) *Act {
	a := &Act{}
	if err := json.Unmarshal(value, a); err != nil || a.ID != id {
		return &Act{ID: id, Action: "unreadable", Status: Unknown}
	}
	return a
}

// Expire removes the acts up to a time from an [Actor], whose maps scan reads and whose state write changes.
func Expire(upto time.Time, scan func(field, from string, limit int) ([]engine.Field, error), write func([]engine.Write) error) error {
	for from := firstID(upto); ; {
		page, err := scan(actsMap, from, pageSize)
		if err != nil {
			return fmt.Errorf("read the audit trail: %w", err)
		}
		if len(page) == 0 {
			return nil
		}
		var writes []engine.Write
		for _, c := range page {
			for _, k := range append(decode(c.Entry, c.Value).indexKeys(), c.Key) {
				writes = append(writes, engine.Write{Op: engine.Delete, Key: k})
			}
			if from = c.Entry + "\x00"; len(writes) >= mostObjects { // a record is applied under the engine's mutex
				break
			}
		}
		if err := write(writes); err != nil {
			return fmt.Errorf("remove old acts from the audit trail: %w", err)
		}
	}
}
