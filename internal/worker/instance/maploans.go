package instance

import "context"

// lends reports whether a change in place of the entries that ctx reads is a write.
func (c *Map[K, V]) lends(ctx context.Context, r *entries) bool {
	return c.spec.Refs && !r.attempt.ReadOnly() && actionOf(ctx) == nil
}

// borrowed returns the value of an entry that the running method has on loan. An action gets a copy of it.
func (c *Map[K, V]) borrowed(ctx context.Context, key string) (v V, ok bool) {
	if !c.spec.Refs {
		return v, false
	}
	c.inst.lending.Lock()
	defer c.inst.lending.Unlock()
	l := c.inst.loanOf(c.spec, key)
	if l == nil {
		return v, false
	}
	if actionOf(ctx) != nil {
		return copyOf(c.inst.t.Codec, *l.value.(*V)), true
	}
	l.isBrief = false
	return *l.value.(*V), true
}

// lend returns v, which was decoded from rec, and its loan. If another goroutine was faster, it returns the value of that one, and nil.
func (c *Map[K, V]) lend(key string, v V, rec []byte, isBrief bool) (V, *loan) {
	c.inst.lending.Lock()
	defer c.inst.lending.Unlock()
	if l := c.inst.loanOf(c.spec, key); l != nil {
		return *l.value.(*V), nil
	}
	l := c.inst.lend(c, c.spec, key, &v, withPresentNames[V](c.spec, rec))
	l.isBrief = isBrief
	return v, l
}

// endBrief ends the loan of a step of an iteration, so that the map may be larger than memory. l may be nil.
func (c *Map[K, V]) endBrief(l *loan) {
	if l == nil {
		return
	}
	c.inst.lending.Lock()
	defer c.inst.lending.Unlock()
	if l.isBrief && c.inst.loans[l.loanKey] == l {
		delete(c.inst.loans, l.loanKey)
		c.inst.collectLoan(l)
	}
}

func (c *Map[K, V]) isChanged(l *loan) bool { return differs[V](c.inst.t.Codec, l) }

func (c *Map[K, V]) takeChange(l *loan) {
	if b := c.put(l.entry, *l.value.(*V)); b != nil {
		l.base = b
	}
}
