package queuecmd

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pawl-go/pawl/service"
)

// message is an entry that a service or a publisher has written, for programs.
type message struct {
	Kind    string          `json:"kind"`
	Type    string          `json:"type,omitempty"`
	Time    time.Time       `json:"time,omitzero"`
	History []string        `json:"history,omitempty"`
	Reason  string          `json:"reason,omitempty"`
	Payload json.RawMessage `json:"payload,omitempty"` // if it is JSON
	Bytes   []byte          `json:"bytes,omitempty"`   // any other payload
}

// messageOf returns nil for an entry of another format.
func messageOf(entry []byte) *message {
	e, err := service.Decode(entry)
	if err != nil {
		return nil
	}
	m := &message{Kind: e.Kind.String(), Type: e.Type, Time: e.Time, Reason: e.Reason, Bytes: e.Payload}
	for _, hop := range e.History {
		m.History = append(m.History, hop.String())
	}
	if utf8.Valid(e.Payload) && json.Valid(e.Payload) {
		m.Payload, m.Bytes = e.Payload, nil
	}
	return m
}

// text returns the type and up to width bytes of the payload. An entry that a service writes for itself shows its kind in parentheses.
func (m *message) text(width int) string {
	var words []string
	if m.Reason != "" {
		words = append(words, fmt.Sprintf("(%s: %s)", m.Kind, quotedIfNeeded(m.Reason)))
	} else if m.Kind != service.Message.String() {
		words = append(words, "("+m.Kind+")")
	}
	if m.Type != "" {
		payload, more := string(m.Payload)+string(m.Bytes), ""
		if width > 0 && len(payload) > width {
			for k := 1; k < utf8.UTFMax && width > 0 && !utf8.RuneStart(payload[width]); k++ {
				width--
			}
			payload, more = payload[:width], "..."
		}
		words = append(words, quotedIfNeeded(m.Type), quotedIfNeeded(payload)+more)
	}
	return strings.Join(words, " ")
}

// quotedIfNeeded quotes text that would disturb a terminal or break the line.
func quotedIfNeeded(s string) string {
	if utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return s
	}
	return strconv.Quote(s)
}
