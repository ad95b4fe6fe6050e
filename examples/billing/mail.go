package billing

import (
	"fmt"
	"io"

	"github.com/pawl-go/pawl/service"
)

// Mail sends the invoices to the customers. It has no output queue, so after a failure it may send the last few again.
type Mail struct {
	From string    // the host
	To   io.Writer // stands for a mail server
}

// Invoice sends one line. The number lets the receiver recognize a repetition.
func (m Mail) Invoice(_ *service.Context, v Invoice) error {
	_, err := fmt.Fprintf(m.To, "invoice %d for order %d from %s\n", v.Number, v.Order, m.From)
	return err
}
