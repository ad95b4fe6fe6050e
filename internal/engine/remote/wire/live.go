package wire

import "github.com/pawl-go/pawl/internal/contract/engine"

func preview(c *coder, m *engine.Preview) {
	nested(c, 1, &m.Actor, actor)
	c.text(2, &m.Log)
	c.text(3, (*string)(&m.Reset))
	c.bytes(4, &m.Data)
}

func seen(c *coder, m *engine.Seen) {
	nested(c, 1, &m.Actor, actor)
	c.text(2, &m.Log)
	number(c, 3, &m.Writes)
	number(c, 4, &m.Preview)
	number(c, 5, &m.Offset)
}

func present(c *coder, m *engine.Present) {
	number(c, 1, &m.Writes)
	number(c, 2, &m.Preview)
	c.text(3, (*string)(&m.Reset))
	c.bytes(4, &m.Data)
	optional(c, 5, &m.Run, runState)
}

func runState(c *coder, m *engine.RunState) {
	c.flag(1, &m.Exists)
	c.flag(2, &m.HasEnded)
	number(c, 3, &m.Generation)
}
