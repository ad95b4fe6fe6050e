package recorded

import (
	"errors"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/pawltype"
)

// Before Go 1.27, encoding/json wrote some values differently, such as a field with the tag `json:"rent_€"`. The default codec reads both
// forms. This file covers the places where a new value meets a stored one without being decoded.

// FormerEncoding returns what Go 1.26 wrote for v, whose encoding is value, or nil if that is the same.
func (r *Reader) FormerEncoding(value []byte, v any) []byte {
	if r.custom != nil {
		return nil
	}
	return exactjson.AsGo126(value, v)
}

// SendInEitherEncoding sends an event again in its former encoding if it is rejected, since an open wait keeps the shape with which it began.
func (r *Reader) SendInEitherEncoding(value []byte, v any, send func([]byte) error) error {
	err := send(value)
	if !errors.Is(err, pawltype.ErrBadPayload) {
		return err
	}
	former := r.FormerEncoding(value, v)
	if former == nil {
		return err
	}
	if again := send(former); !errors.Is(again, pawltype.ErrBadPayload) {
		return again
	}
	return err
}
