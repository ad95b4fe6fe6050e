package messages

import "context"

// envelope is a message, or a question if replyTo is set.
type envelope struct {
	m       []byte
	replyTo chan []byte
}

// Channel returns a system in which an actor is a goroutine with a Go channel: the
// limit for local messages.
func Channel() System {
	return System{Name: "channel", Open: func(context.Context, string) (*Client, error) {
		mailbox, ended := make(chan envelope, 1024), make(chan struct{}) // as a mailbox holds more than one
		go func() {
			defer close(ended)
			var told uint64
			for e := range mailbox {
				if e.replyTo == nil {
					told++
					continue
				}
				e.replyTo <- Answer(e.m, told)
			}
		}()
		c := &Client{Close: func() { close(mailbox); <-ended }}
		c.Actors[Here] = &Actor{
			Tell: func(m []byte) error { mailbox <- envelope{m: m}; return nil },
			Ask: func(m []byte) ([]byte, error) {
				replyTo := make(chan []byte, 1)
				mailbox <- envelope{m, replyTo}
				return <-replyTo, nil
			},
		}
		return c, nil
	}}
}
