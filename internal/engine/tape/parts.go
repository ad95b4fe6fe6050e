package tape

import "fmt"

// parts makes blocks of frames, one after the other, and puts long entries together.
type parts struct {
	b     *block // of which more is to come
	total int
}

// take returns the block of a frame; nil if it is a part of an entry that is not complete, or that began
// before the first frame that was read.
func (x *parts) take(f frame, at Frame) (*block, error) {
	b := &block{first: f.first, tenure: f.Tenure, number: f.Number, last: f.Number, place: at.At, buf: at.Data}
	switch {
	case f.total == 0:
	case f.offset == 0:
		b.buf = append(make([]byte, headerSize, headerSize+min(int(f.total), 16*len(f.body))), f.body...)
		x.b, x.total = b, int(f.total)
	case x.b == nil:
		return nil, nil
	case x.b.first != f.first || len(x.b.data()) != int(f.offset):
		return nil, fmt.Errorf("read entry %v: a part of it is missing", f.first)
	default:
		b = x.b
		b.buf, b.last = append(b.buf, f.body...), f.Number
	}
	if f.total != 0 {
		if len(b.data()) < x.total {
			return nil, nil
		}
		*x = parts{}
	}
	var err error
	if b.n, err = countEntries(b.data()); err != nil {
		return nil, fmt.Errorf("read the frame at %d: %w", at.At, err)
	}
	if b.n == 0 || b.first.Cycle() == 0 {
		return nil, fmt.Errorf("read the frame at %d: %w", at.At, errFrame)
	}
	return b, nil
}
