package chronicle

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// Hole is a row of cycles that could not be added. It is an empty file, whose name describes it.
type Hole struct {
	Last         uint32 // cycle
	Began, Ended int64  // in seconds since 1970
}

const holeFormat = "%08x-%d-%d.hole"

func (h Hole) name() string { return fmt.Sprintf(holeFormat, h.Last, h.Began, h.Ended) }

func (c *Chronicle) holePath(h Hole) string { return c.fs.PathJoin(c.dir, h.name()) }

// listHoles finds the holes among sorted names, and deletes those that Open does not keep.
func (c *Chronicle) listHoles(names []string, unfinished uint32) (list []Hole) {
	for _, name := range slices.Backward(names) {
		var h Hole
		if _, err := fmt.Sscanf(name, holeFormat, &h.Last, &h.Began, &h.Ended); err != nil || h.name() != name {
			continue
		}
		if h.Last >= unfinished || list != nil && list[len(list)-1].Began == h.Began { // or Skip was interrupted
			_ = c.fs.Remove(c.holePath(h)) // else the next opening tries again
			continue
		}
		list = append(list, h)
	}
	slices.Reverse(list)
	return list
}

// Holes returns the holes, the oldest first. The slice must not be changed.
func (c *Chronicle) Holes() []Hole { return *c.holes.Load() }

// Skipped reports whether Skip was called for a cycle or for a later one.
func (c *Chronicle) Skipped(cycle uint32) bool {
	list := c.Holes()
	return len(list) > 0 && list[len(list)-1].Last >= cycle
}

// Skip records that a cycle is missing. It extends the newest hole unless a segment follows that. After an error
// the hole is known until the chronicle is opened again.
func (c *Chronicle) Skip(cycle uint32, began, ended time.Time) error {
	list, h := c.Holes(), Hole{cycle, began.Unix(), ended.Unix()}
	var extended []Hole
	if n := len(list) - 1; n >= 0 && !c.Reaches(list[n].Last) {
		h.Began, list, extended = list[n].Began, list[:n], list[n:]
	}
	c.holes.Store(new(append(slices.Clip(list), h)))
	if err := c.writeFile(c.holePath(h), nil); err != nil {
		return fmt.Errorf("record a hole in the history: %w", err)
	}
	for _, old := range extended {
		_ = c.fs.Remove(c.holePath(old)) // else the next opening does
	}
	return nil
}

// trimHoles forgets the oldest holes for as long as gone reports true.
func (c *Chronicle) trimHoles(gone func(Hole) bool) error {
	for list := c.Holes(); len(list) > 0 && gone(list[0]); list = list[1:] {
		if err := c.fs.Remove(c.holePath(list[0])); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("delete old history: %w", err)
		}
		c.holes.Store(new(list[1:]))
	}
	return nil
}
