package view

import (
	"encoding/json"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// Large describes a value that a document does not have. It has a member of its own, such as input_large beside input, so no
// reader takes it for the value.
type Large struct {
	Size int    `json:"size"`           // in bytes, as recorded
	Head string `json:"head,omitempty"` // the beginning of its text
}

// MostShown is the size of the largest value that a list has, in bytes.
const MostShown = large.From - 1

const headBytes = 120

// Show returns the [JSON] of a value of up to most bytes. It describes any other value, and one that is stored apart as a whole or in part.
func Show(value []byte, most int) (json.RawMessage, *Large) {
	if r, ok := large.Parse(value); ok {
		return nil, &Large{r.Size, headOf(r.Head)}
	}
	size := len(value)
	for r := range large.In(value) {
		size += r.Size
	}
	if size == len(value) && size <= most {
		return JSON(value), nil
	}
	return nil, &Large{size, headOf(value)}
}

// headOf drops the bytes that are not UTF-8, such as the beginning of a character at the end.
func headOf(value []byte) string {
	return strings.ToValidUTF8(string(large.BeforeAny(value[:min(len(value), headBytes)])), "")
}
