package instance

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/pawltype"
)

// A method can change a value that has references without telling its durable field. So the instance remembers each such value until the method
// ends, and finds the changes by comparing. A call back gets values of its own, so that one which fails leaves those of the waiting method alone.

// loan is a value with references that a method has got from a Value, or from an entry of a Map.
type loan struct {
	loanKey
	from     lender
	value    any    // points to the value
	base     []byte // the encoding that the durable field has for it
	order    uint32
	isBrief  bool // only a step of an iteration has read the entry
	outdated bool // a call back has written the durable field or the entry since
	isFinal  bool // that write is recorded
}

type loanKey struct {
	field *scan.Field
	entry string
	depth int32 // of the method
}

// lender is a Value or a Map. progress.lending is held during its methods.
type lender interface {
	// isChanged reports whether the loan has a change that the durable field lacks.
	isChanged(l *loan) bool
	// takeChange writes the value of the loan.
	takeChange(l *loan)
}

// lend notes a loan to the running method. progress.lending is held, as for the next two functions.
func (i *Instance) lend(from lender, field *scan.Field, entry string, value any, base []byte) *loan {
	key := loanKey{field, entry, i.depth}
	if old := i.loans[key]; old != nil {
		i.collectLoan(old)
	}
	if i.loans == nil {
		i.loans = map[loanKey]*loan{}
	}
	i.lent++
	l := &loan{loanKey: key, from: from, value: value, base: base, order: i.lent}
	i.loans[key] = l
	return l
}

// loanOf returns the current loan to the running method, or nil.
func (i *Instance) loanOf(field *scan.Field, entry string) *loan {
	if l := i.loans[loanKey{field, entry, i.depth}]; l != nil && !l.outdated {
		return l
	}
	return nil
}

// collectLoan turns a change of a loan into a write.
func (i *Instance) collectLoan(l *loan) {
	switch {
	case !l.from.isChanged(l):
	case l.outdated:
		i.refuse(&pawltype.Error{Code: pawltype.ErrBadMethod, Err: fmt.Errorf("the method has changed a value from %v that a call back has replaced since, "+
			"so one of the two writes would be lost. Get the value again after the call", l.field)})
	default:
		l.from.takeChange(l)
		i.outdate(l.field, l.entry)
	}
}

// outdate marks the loans to the methods that wait below the running one.
func (i *Instance) outdate(field *scan.Field, entry string) {
	for depth := range i.depth {
		if l := i.loans[loanKey{field, entry, depth}]; l != nil {
			l.outdated = true
		}
	}
}

// collect turns the changes in place of the running method into writes. If the method has ended, so do its loans.
func (i *Instance) collect(hasEnded bool) {
	if len(i.loans) == 0 {
		return
	}
	i.lending.Lock()
	defer i.lending.Unlock()
	own := slices.DeleteFunc(slices.Collect(maps.Values(i.loans)), func(l *loan) bool { return l.depth != i.depth })
	slices.SortFunc(own, func(a, b *loan) int { return cmp.Compare(a.order, b.order) }) // simulations need one order of writes
	if hasEnded {
		for _, l := range own { // first, since an encoder may panic
			delete(i.loans, l.loanKey)
		}
	}
	for _, l := range own {
		i.collectLoan(l)
	}
}

// replaced says that the running method has written a Value or an entry, which overrides its changes in place.
func (i *Instance) replaced(field *scan.Field, entry string) {
	if !field.Refs {
		return
	}
	i.lending.Lock()
	defer i.lending.Unlock()
	delete(i.loans, loanKey{field, entry, i.depth})
	i.outdate(field, entry)
}

// cleared is replaced for all entries of a map.
func (i *Instance) cleared(field *scan.Field) {
	i.lending.Lock()
	defer i.lending.Unlock()
	for key, l := range i.loans {
		if key.field == field {
			if l.outdated = true; key.depth == i.depth {
				delete(i.loans, key)
			}
		}
	}
}

// decide says whether the writes that have outdated loans are recorded or discarded.
func (i *Instance) decide(areRecorded bool) {
	if len(i.loans) == 0 {
		return
	}
	i.lending.Lock()
	defer i.lending.Unlock()
	for _, l := range i.loans {
		l.isFinal = l.isFinal || l.outdated && areRecorded
		l.outdated = l.isFinal
	}
}

// differs reports whether the value of a loan is another than that of its base.
func differs[T any](c valuecodec.Codec, l *loan) bool {
	v := *l.value.(*T)
	now, errNow := valuecodec.Encode(c, v)
	if errNow == nil && bytes.Equal(now, l.base) {
		return false
	}
	var was T
	if valuecodec.Decode(c, l.base, &was) != nil {
		return true
	}
	if reflect.DeepEqual(was, v) { // a codec that encrypts gives equal values different bytes
		return false
	}
	before, errBefore := valuecodec.Encode(c, was) // another release may have encoded the base differently
	return errNow != nil || errBefore != nil || !bytes.Equal(before, now)
}

// copyOf returns a value that shares no memory with v. If v cannot be encoded, which fails its method, it returns v.
func copyOf[T any](c valuecodec.Codec, v T) T {
	var own T
	if b, err := valuecodec.Encode(c, v); err != nil || valuecodec.Decode(c, b, &own) != nil {
		return v
	}
	return own
}
