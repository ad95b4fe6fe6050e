//go:build !linux && !darwin && !windows

package queue

func (f *osFile) Allocate(n int64) error { return f.writeZeros(n) }

// NextData reports no holes.
func (f *osFile) NextData(off int64) (int64, error) { return off, nil }
