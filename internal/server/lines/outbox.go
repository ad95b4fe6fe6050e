package lines

// OutboxOp has the member of outbox_row, by which the application of a test announces a row of its outbox.
type OutboxOp struct {
	URLs []string `json:"urls,omitempty"` // that may lead to the row's database
}

// LooksForRun reports whether a client asks for work that a row of the outbox may have started.
func (m *Message) LooksForRun() bool {
	return m.Run == 0 && (m.Op == "attach" || m.Op == "status" || m.Op == "operate")
}

// announceRow handles the op outbox_row. An engine that is not that of a test leaves the row to the real relay.
func (l *link) announceRow(m *Message) {
	if l.cfg.Outbox != nil {
		l.cfg.Outbox.Announce(m.Text, m.URLs, func(err error) { l.log.Error(err.Error()) })
	}
	l.send(&Message{Op: "done", N: m.N})
}
