package wire

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A page ends with the invocation that reaches one of these bounds.
const (
	pageInfos = 256
	pageBytes = 1 << 20
)

// Page is a Reply with Infos. It encodes each invocation at once, and so knows its size.
type Page struct {
	N                 uint64
	At                engine.Position
	Continues, GoesOn bool

	infos []cbor.RawMessage
	size  int
}

// Add adds an invocation, and reports whether the page is full.
func (m *Page) Add(in *engine.Info) (isFull bool, _ error) {
	b, err := encoding.Marshal(in)
	if err != nil {
		return false, fmt.Errorf("encode invocation %v: %w", in.Request.ID, err)
	}
	m.infos, m.size = append(m.infos, b), m.size+len(b)
	return len(m.infos) == pageInfos || m.size >= pageBytes, nil
}

func (m *Page) fields(c *coder) {
	number(c, 1, &m.N)
	number(c, 3, &m.At)
	rareList(c, 11, &m.infos)
	c.flag(60, &m.Continues)
	c.flag(61, &m.GoesOn)
}
