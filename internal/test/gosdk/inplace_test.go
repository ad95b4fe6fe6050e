package gosdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// hamper has durable fields whose values have references. Its methods run the function that the test sets.
type hamper struct {
	items  pawl.Value[map[string]int]
	owner  pawl.Value[*struct{ Name any }]
	shelf  pawl.Map[string, []int]
	script *hamperScript
}

type hamperScript struct {
	*testing.T
	ctx  context.Context
	next func(context.Context, *hamper) error
}

func (h *hamper) Run(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, h.script.next(ctx, h)
}

func (h *hamper) Look(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, h.script.next(ctx, h)
}

func (h *hamper) entry(ctx context.Context, key string) []int {
	v, _, err := h.shelf.Get(ctx, key)
	if err != nil {
		h.script.Error(err)
	}
	return v
}

func (h *hamper) text(ctx context.Context) string {
	return fmt.Sprintf("%d %v %v %v", h.items.Get(ctx)["tea"], h.owner.Get(ctx).Name, h.entry(ctx, "a"), h.entry(ctx, "b"))
}

// add changes each field in place.
func (h *hamper) add(ctx context.Context) {
	h.items.Get(ctx)["tea"]++
	h.owner.Get(ctx).Name = "Bo"
	h.entry(ctx, "a")[0]++
}

const newHamper = "1 Al [1] [2]"

func newHamperScript(t *testing.T) *hamperScript {
	s := &hamperScript{T: t}
	_, s.ctx = openIn(t, t.TempDir(), pawl.Config{Limits: pawl.Limits{Payload: 1 << 20}}, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *hamper { return &hamper{script: s} }, pawl.ReadOnly((*hamper).Look))
	})
	s.ok(func(ctx context.Context, h *hamper) {
		h.items.Set(ctx, map[string]int{"tea": 1})
		h.owner.Set(ctx, &struct{ Name any }{"Al"})
		h.shelf.Set(ctx, "a", []int{1})
		h.shelf.Set(ctx, "b", []int{2})
	})
	return s
}

// run runs f as a method. With the context of a method, it is a call back.
func (s *hamperScript) run(ctx context.Context, f func(context.Context, *hamper) error) error {
	s.next = f
	_, err := pawl.Call(ctx, pawl.Actor[*hamper]("h"), (*hamper).Run, pawl.None{})
	return err
}

func (s *hamperScript) ok(f func(context.Context, *hamper)) {
	s.Helper()
	must(s.T, s.run(s.ctx, func(ctx context.Context, h *hamper) error { f(ctx, h); return nil }))
}

func (s *hamperScript) look(f func(context.Context, *hamper)) {
	s.Helper()
	s.next = func(ctx context.Context, h *hamper) error { f(ctx, h); return nil }
	_, err := pawl.Call(s.ctx, pawl.Actor[*hamper]("h"), (*hamper).Look, pawl.None{})
	must(s.T, err)
}

// want checks the recorded state, and that in memory.
func (s *hamperScript) want(text string) {
	s.Helper()
	var recorded, inMemory string
	s.look(func(ctx context.Context, h *hamper) { recorded = h.text(ctx) })
	s.ok(func(ctx context.Context, h *hamper) { inMemory = h.text(ctx) })
	if recorded != text || inMemory != text {
		s.Errorf("recorded: %s, in memory: %s; want %s", recorded, inMemory, text)
	}
}

func TestChangeInPlaceIsAWrite(t *testing.T) {
	for name, c := range map[string]struct {
		method func(context.Context, *hamper)
		want   string
	}{
		"once":  {func(ctx context.Context, h *hamper) { h.add(ctx) }, "2 Bo [2] [2]"},
		"twice": {func(ctx context.Context, h *hamper) { h.add(ctx); h.add(ctx) }, "3 Bo [3] [2]"},
		"before Edit": {func(ctx context.Context, h *hamper) {
			h.add(ctx)
			h.items.Edit(ctx, func(items *map[string]int) { (*items)["tea"] *= 10 })
		}, "20 Bo [2] [2]"},
		"after Get inside Edit": {func(ctx context.Context, h *hamper) {
			h.items.Edit(ctx, func(items *map[string]int) { *items = map[string]int{"tea": 10 * h.items.Get(ctx)["tea"]} })
			h.add(ctx)
		}, "11 Bo [2] [2]"},
		"before Set and Delete": {func(ctx context.Context, h *hamper) {
			h.add(ctx)
			h.entry(ctx, "b")[0]++
			h.items.Delete(ctx)
			h.shelf.Set(ctx, "a", []int{7})
			h.shelf.Delete(ctx, "b")
		}, "0 Bo [7] []"},
		"before Clear": {func(ctx context.Context, h *hamper) { h.add(ctx); h.shelf.Clear(ctx) }, "2 Bo [] []"},
		"in an iteration": {func(ctx context.Context, h *hamper) {
			h.entry(ctx, "a")[0]++
			for e, err := range h.shelf.All(ctx) {
				must(h.script.T, err)
				e.Value[0] *= 10
			}
		}, "1 Al [20] [20]"},
		"beside raw state": {func(ctx context.Context, h *hamper) {
			h.add(ctx)
			items, _, _ := pawl.State(ctx).Get(ctx, "items")
			a, _, _ := pawl.State(ctx).Entry(ctx, "shelf", "a")
			if string(items)+string(a) != `{"tea":2}[2]` {
				h.script.Errorf("raw state has %s and %s", items, a)
			}
			must(h.script.T, pawl.State(ctx).SetEntry(ctx, "shelf", "a", []byte("[7]")))
			h.entry(ctx, "a")[0]++
		}, "2 Bo [8] [2]"},
		"but Set of a map takes a copy": {func(ctx context.Context, h *hamper) {
			buffer := []int{5}
			h.shelf.Set(ctx, "a", buffer)
			buffer[0]++
			h.shelf.Set(ctx, "b", buffer)
		}, "1 Al [5] [6]"},
		"but an action reads a copy": {func(ctx context.Context, h *hamper) {
			h.add(ctx)
			saw, err := pawl.Act(ctx, "add", func(ctx context.Context) (string, error) {
				defer h.add(ctx)
				return h.text(ctx), nil
			})
			if err != nil || saw != "2 Bo [2] [2]" {
				h.script.Errorf("the action saw %s, %v", saw, err)
			}
		}, "2 Bo [2] [2]"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHamperScript(t)
			s.ok(c.method)
			s.want(c.want)
		})
	}
}

func TestChangeInPlaceOfAFailedMethodIsDiscarded(t *testing.T) {
	s := newHamperScript(t)
	for name, end := range map[string]func(context.Context, *hamper) error{
		"an error":    func(context.Context, *hamper) error { return errors.New("no") },
		"a panic":     func(context.Context, *hamper) error { panic("no") },
		"a bad value": func(ctx context.Context, h *hamper) error { h.owner.Get(ctx).Name = func() {}; return nil },
		"a large item": func(ctx context.Context, h *hamper) error {
			h.items.Get(ctx)[string(make([]byte, 1<<20))]++
			return nil
		},
	} {
		if err := s.run(s.ctx, func(ctx context.Context, h *hamper) error { h.add(ctx); return end(ctx, h) }); err == nil {
			t.Errorf("%s: the method has succeeded", name)
		}
		s.want(newHamper)
	}
}

func TestChangeInPlaceOutsideOfAWritingMethodChangesNoState(t *testing.T) {
	s := newHamperScript(t)
	s.look(func(ctx context.Context, h *hamper) { h.add(ctx) })
	s.want(newHamper)

	var items map[string]int
	var a []int
	s.ok(func(ctx context.Context, h *hamper) { items, a = h.items.Get(ctx), h.entry(ctx, "a") })
	s.ok(func(context.Context, *hamper) { items["tea"]++; a[0]++ })
	s.want(newHamper)
}

// A method that fails after an effect and a change in place holds its actor, as it does after Set.
func TestChangeInPlaceHoldsAFailedMethod(t *testing.T) {
	outcomes := map[string]error{}
	for name, write := range map[string]func(context.Context, *hamper){
		"none":  func(ctx context.Context, h *hamper) { h.text(ctx) },
		"Set":   func(ctx context.Context, h *hamper) { h.items.Set(ctx, nil) },
		"value": func(ctx context.Context, h *hamper) { h.items.Get(ctx)["tea"]++ },
		"entry": func(ctx context.Context, h *hamper) { h.entry(ctx, "a")[0]++ },
	} {
		s := newHamperScript(t)
		outcomes[name] = s.run(s.ctx, func(ctx context.Context, h *hamper) error {
			if _, err := pawl.Act(ctx, "charge", func(context.Context) (int, error) { return 1, nil }); err != nil {
				return err
			}
			write(ctx, h)
			return pawl.Final(errors.New("no"))
		})
	}
	for name, err := range outcomes {
		if strings.Contains(err.Error(), "holds its actor") != (name != "none") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestChangeInPlaceAroundACallBack(t *testing.T) {
	add := func(ctx context.Context, h *hamper) error { h.add(ctx); return nil }
	fail := func(ctx context.Context, h *hamper) error { h.add(ctx); return errors.New("no") }
	read := func(ctx context.Context, h *hamper) error { h.text(ctx); return nil }
	for name, c := range map[string]struct {
		before, after bool // when the waiting method changes what it has read before its call
		back          func(context.Context, *hamper) error
		err           error
		want          string
	}{
		"it reads":                   {before: true, after: true, back: read, want: "21 Al [21] [2]"},
		"it reads before the change": {after: true, back: read, want: "11 Al [11] [2]"},
		"it writes":                  {back: add, want: "2 Bo [2] [2]"},
		"it fails":                   {back: fail, want: newHamper},
		"it fails before the change": {after: true, back: fail, want: "11 Al [11] [2]"},
		"it writes above a change":   {before: true, back: add, err: pawl.ErrBadMethod, want: newHamper},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHamperScript(t)
			err := s.run(s.ctx, func(ctx context.Context, h *hamper) error {
				items, a := h.items.Get(ctx), h.entry(ctx, "a")
				if c.before {
					items["tea"], a[0] = items["tea"]+10, a[0]+10
				}
				if _ = s.run(ctx, c.back); c.after {
					items["tea"], a[0] = items["tea"]+10, a[0]+10
				}
				return nil
			})
			if !errors.Is(err, c.err) {
				t.Fatalf("the method gives %v, want %v", err, c.err)
			}
			s.want(c.want)
		})
	}
}

// To record a value that a call back has replaced would drop the write of the call back.
func TestChangeInPlaceOfAnOutdatedValueIsRefused(t *testing.T) {
	s := newHamperScript(t)
	err := s.run(s.ctx, func(ctx context.Context, h *hamper) error {
		a := h.entry(ctx, "a")
		must(t, s.run(ctx, func(ctx context.Context, h *hamper) error { h.add(ctx); return nil }))
		a[0] += 10
		return nil
	})
	if err == nil {
		t.Fatal("the method has succeeded")
	}
	t.Log(err)
	s.look(func(ctx context.Context, h *hamper) {
		if a := h.entry(ctx, "a"); !slices.Equal(a, []int{2}) {
			t.Errorf("the entry is %v", a)
		}
	})
}

// primed writes in Activate. Those writes are recorded when a call back begins.
type primed struct{ counts pawl.Value[[]int] }

func (p *primed) Activate(ctx context.Context) error {
	p.counts.Set(ctx, []int{1})
	return nil
}

func (p *primed) Count(ctx context.Context, _ pawl.None) (int, error) {
	return p.counts.Get(ctx)[0], nil
}

func (p *primed) Double(ctx context.Context, _ pawl.None) (pawl.None, error) {
	counts := p.counts.Get(ctx)
	n, err := pawl.Call(ctx, pawl.Self(ctx, p), (*primed).Count, pawl.None{})
	counts[0] += n
	return pawl.None{}, err
}

func TestChangeInPlaceOfWhatActivateHasSet(t *testing.T) {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[primed](app) })
	p := pawl.Actor[*primed]("p")
	_, err := pawl.Call(ctx, p, (*primed).Double, pawl.None{})
	must(t, err)
	if n, err := pawl.Call(ctx, p, (*primed).Count, pawl.None{}); n != 2 || err != nil {
		t.Errorf("the count is %d, %v", n, err)
	}
}
