package instance

import (
	"context"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Field is a pointer to a [Value], a [Map] or a [Log].
type Field interface {
	bind(i *Instance, s *scan.Field) error
	// encoded appends the writes for the durable field's changes, and returns its encoded value.
	encoded(dst []write) ([]write, []byte, error)
	recorded(rec []byte)
	discard()
	// forget drops a decoded value that has references.
	forget()
	// drop removes the content.
	drop()
}

// field is the part of a Value that does not depend on its type.
type field struct {
	self *field // the address at which the durable field was bound, to detect copies
	inst *Instance
	spec *scan.Field
	// The recorded bytes, which are shared and never changed. A slice would make a durable field 16 bytes larger.
	recData *byte
	recLen  uint32
	flags   fieldFlags
}

func (c *field) rec() []byte     { return unsafe.Slice(c.recData, c.recLen) }
func (c *field) setRec(b []byte) { c.recData, c.recLen = unsafe.SliceData(b), uint32(len(b)) }

type fieldFlags uint8

const (
	hasRec  fieldFlags = 1 << iota // rec is the recorded value
	fromOld                        // rec was recorded under a former name
	decoded                        // v is the current value
	present                        // the durable field has a value
	dirty                          // changed since it was last recorded
)

func (c *field) is(f fieldFlags) bool { return c.flags&f != 0 }

func (c *field) bind(i *Instance, s *scan.Field) error {
	if c.self != nil {
		return i.usedActor()
	}
	c.self, c.inst, c.spec = c, i, s
	return nil
}

// enter panics unless ctx belongs to a running method of the durable field's actor.
func (c *field) enter(ctx context.Context) {
	if c.self != c {
		panic(misuse.New(pawltype.ErrNotInMethod, errCopied))
	}
	attempt, ok := ctx.(*dispatch.Attempt)
	if !ok || attempt.Instance() != dispatch.Instance(c.inst) || attempt.Check() != nil {
		c.inst.enter(ctx, c.spec)
	}
}

func (c *field) change(ctx context.Context) {
	if c.self != c {
		panic(misuse.New(pawltype.ErrNotInMethod, errCopied))
	}
	c.inst.change(ctx, c.spec)
}

// deleted appends the write that removes the recorded value, if there is one.
func (c *field) deleted(dst []write) []write {
	if c.is(hasRec) && !c.is(fromOld) {
		dst = append(dst, write{Op: engine.Delete, Key: engine.Key{Field: c.spec.Name}})
		return c.withoutFormer(dst) // a value that this one hides must not return
	}
	return c.migrated(dst)
}

// migrated appends the writes that remove the value from its former names.
func (c *field) migrated(dst []write) []write {
	if !c.is(fromOld) {
		return dst
	}
	return c.withoutFormer(dst)
}

func (c *field) withoutFormer(dst []write) []write {
	for _, old := range c.spec.Was {
		dst = append(dst, write{Op: engine.Delete, Key: engine.Key{Field: old}})
	}
	return dst
}

// presence corrects the recorded keys by the changes of the durable field.
func (c *field) presence(has map[string]bool) {
	if c.is(dirty) {
		has[c.spec.Name] = c.is(present)
		if c.is(fromOld) {
			for _, old := range c.spec.Was {
				delete(has, old)
			}
		}
	}
}
