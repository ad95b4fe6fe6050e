package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync/atomic"
)

// Nonces is a pawl.Codec that writes no value twice with the same bytes, as a codec that encrypts. It also reads the plain JSON of an operator.
type Nonces struct{ last atomic.Int64 }

const nonceEnd = "\xff"

// ContentType names the format.
func (*Nonces) ContentType() string { return "application/octet-stream" }

// Marshal returns a new number and the JSON of v.
func (c *Nonces) Marshal(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	return fmt.Appendf(nil, "%d%s%s", c.last.Add(1), nonceEnd, b), err
}

// Unmarshal decodes the JSON behind the number.
func (*Nonces) Unmarshal(b []byte, v any) error {
	return json.Unmarshal(b[bytes.Index(b, []byte(nonceEnd))+1:], v)
}
