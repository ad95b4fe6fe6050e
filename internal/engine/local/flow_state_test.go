package local

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
)

// plainState is the state of an actor as a plain map.
type plainState map[engine.Key]string

// fields lists what a read of a part finds, from a name on.
func (s plainState) fields(part engine.Key, from string, limit int) (found []string) {
	var keys []engine.Key
	for k := range s {
		if k.InMap == part.InMap && (!k.InMap || k.Field == part.Field) && overlay.Name(&k) >= from {
			keys = append(keys, k)
		}
	}
	slices.SortFunc(keys, func(x, y engine.Key) int { return cmp.Compare(overlay.Name(&x), overlay.Name(&y)) })
	for _, k := range keys[:min(len(keys), limit)] {
		found = append(found, fmt.Sprint(k, s[k]))
	}
	return found
}

// stateMachine writes and reads the state of one actor while checkpoints begin, succeed and
// fail.
type stateMachine struct {
	*world
	rt     *rapid.T
	actor  engine.Actor
	plain  plainState
	writes int
	taken  []unsaved // by a checkpoint that is under way
	saved  bool      // they are in the store
	looks  []look
}

// look is a read that has begun.
type look struct {
	glance
	want []string
}

func TestStateIsThatOfAPlainMap(t *testing.T) {
	if f := flag.Lookup("rapid.checks"); f.Value.String() == f.DefValue {
		flag.Set("rapid.checks", "30") // each opens the engine
	}
	rapid.Check(t, func(rt *rapid.T) {
		m := &stateMachine{world: newWorld(t, "durability=process&checkpoint=1GiB"), rt: rt, actor: engine.Actor{Type: "A", ID: "1"}, plain: plainState{}}
		defer func() { m.read(rt); m.h.Close() }()
		rt.Repeat(map[string]func(*rapid.T){
			"put": m.put, "put again": m.put, "delete": m.remove, "clear": m.clear, "wipe": m.wipe,
			"take": m.take, "save": m.save, "end": m.end, "checkpoint": m.checkpoint, "reopen": m.again, "look": m.look, "read": m.read,
			"": m.check,
		})
	})
}

func (m *stateMachine) write(ws ...engine.Write) {
	if err := (operator{e: m.e}).Write(bg, m.actor, ws); err != nil {
		m.rt.Fatal(err)
	}
}

// keys draws a part of the state, and a row of names in it: single ones and so many that
// readers skip them once they are gone.
func (m *stateMachine) keys() (keys []engine.Key) {
	part := m.part()
	first := rapid.IntRange(0, 200).Draw(m.rt, "first")
	for i := range rapid.SampledFrom([]int{1, 2, 100, 150}).Draw(m.rt, "names") {
		k := part
		if name := fmt.Sprintf("%03d", first+i); k.InMap {
			k.Entry = name
		} else {
			k.Field = name
		}
		keys = append(keys, k)
	}
	return keys
}

func (m *stateMachine) part() engine.Key {
	return rapid.SampledFrom([]engine.Key{{Field: "m", InMap: true}, {Field: "m", InMap: true}, {Field: "n", InMap: true}, {}}).Draw(m.rt, "part")
}

func (m *stateMachine) put(*rapid.T) {
	var ws []engine.Write
	m.writes++
	for _, k := range m.keys() {
		m.plain[k] = fmt.Sprint(m.writes)
		ws = append(ws, engine.Write{Key: k, Value: []byte(m.plain[k])})
	}
	m.write(ws...)
}

func (m *stateMachine) remove(*rapid.T) {
	var ws []engine.Write
	for _, k := range m.keys() {
		delete(m.plain, k)
		ws = append(ws, engine.Write{Op: engine.Delete, Key: k})
	}
	m.write(ws...)
}

func (m *stateMachine) clear(*rapid.T) {
	field := rapid.SampledFrom([]string{"m", "n"}).Draw(m.rt, "map")
	maps.DeleteFunc(m.plain, func(k engine.Key, _ string) bool { return k.InMap && k.Field == field })
	m.write(engine.Write{Op: engine.Clear, Key: engine.Key{Field: field, InMap: true}})
}

func (m *stateMachine) wipe(*rapid.T) {
	if rapid.IntRange(0, 2).Draw(m.rt, "really") > 0 {
		m.rt.Skip()
	}
	clear(m.plain)
	if err := (operator{e: m.e}).Purge(bg, m.actor); err != nil {
		m.rt.Fatal(err)
	}
}

// take, save and end are the steps of a checkpoint that concern the state.
func (m *stateMachine) take(*rapid.T) {
	if m.taken != nil {
		m.rt.Skip()
	}
	m.e.mu.Lock()
	actors := m.e.mu.flow.Dirty
	m.e.mu.flow.Dirty, m.e.st.Empty = nil, false
	m.e.mu.Unlock()
	m.taken, _ = m.e.takeChanges(actors)
}

func (m *stateMachine) save(*rapid.T) {
	if m.taken == nil || m.saved {
		m.rt.Skip()
	}
	if err := m.e.writeChanges(m.taken, &checkpointing{}); err != nil {
		m.rt.Fatal(err)
	}
	m.saved = true
}

func (m *stateMachine) end(*rapid.T) {
	var err error
	if !m.saved || rapid.Bool().Draw(m.rt, "fails") {
		err = errors.New("no")
	}
	m.e.endChanges(m.taken, err)
	m.taken, m.saved = nil, false
}

func (m *stateMachine) checkpoint(rt *rapid.T) {
	m.end(rt)
	if err := m.e.checkpoint(); err != nil {
		m.rt.Fatal(err)
	}
}

func (m *stateMachine) again(rt *rapid.T) {
	m.end(rt)
	m.read(rt)
	m.reopen()
}

// look begins a read, which is to find what is there now.
func (m *stateMachine) look(*rapid.T) {
	part := m.part()
	l := look{glance{e: m.e, actor: m.actor, part: part}, m.plain.fields(part, "", math.MaxInt)}
	if err := l.take(); err != nil {
		m.rt.Fatal(err)
	}
	m.looks = append(m.looks, l)
}

func (m *stateMachine) read(*rapid.T) {
	for _, l := range m.looks {
		fields, err := l.read("", math.MaxInt)
		if got := shown(fields); errors.Join(err, l.close()) != nil || !slices.Equal(got, l.want) {
			m.rt.Fatalf("a read that has begun earlier finds\n%v, %v\nwant\n%v", got, err, l.want)
		}
	}
	m.looks = nil
}

func shown(fields []engine.Field) (list []string) {
	for _, c := range fields {
		list = append(list, fmt.Sprint(c.Key, string(c.Value)))
	}
	return list
}

func (m *stateMachine) check(*rapid.T) {
	part := m.part()
	from := fmt.Sprintf("%03d", rapid.IntRange(0, 300).Draw(m.rt, "from"))
	limit := rapid.SampledFrom([]int{1, 2, 100, math.MaxInt}).Draw(m.rt, "limit")
	for _, from := range []string{"", from} {
		fields, err := m.e.read(m.actor, part, from, limit)
		got, want := shown(fields), m.plain.fields(part, from, limit)
		if err != nil || !slices.Equal(got, want) {
			m.rt.Fatalf("%d cells of %v from %q on are\n%v, %v\nwant\n%v", limit, part, from, got, err, want)
		}
	}
	k := part
	if k.InMap {
		k.Entry = from
	} else {
		k.Field = from
	}
	want, is := m.plain[k]
	if v, ok, err := m.e.lookup(m.actor, k); err != nil || ok != is || string(v) != want {
		m.rt.Fatalf("%v is %q, %v, %v; want %q, %v", k, v, ok, err, want, is)
	}
	if exists, err := m.e.exists(m.actor); err != nil || exists != (len(m.plain) > 0) {
		m.rt.Fatalf("the actor exists: %v, %v; it has %d cells", exists, err, len(m.plain))
	}
}
