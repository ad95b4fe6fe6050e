package pawl

import (
	"errors"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
)

// Before Go 1.27, encoding/json wrote some values differently, such as a field with the tag `json:"rent_€"`. The default codec reads both
// forms. This file covers the places where a new value meets a stored one without being decoded.

// formerEncoding returns what Go 1.26 wrote for v, whose encoding is value, or nil if that is the same.
func (a *App) formerEncoding(value []byte, v any) []byte {
	if a.codec != nil {
		return nil
	}
	return exactjson.AsGo126(value, v)
}

// noteFormerEncoding lets a replay recognize the input or the subject of a step that was recorded with Go 1.26.
func noteFormerEncoding[T any](o *origin, value []byte, v T) {
	if run := o.run(); run != nil {
		if former := o.app.formerEncoding(value, v); former != nil {
			run.NoteFormerEncoding(value, former)
		}
	}
}

// sendInEitherEncoding sends an event again in its former encoding if it is rejected, since an open wait keeps the shape with which it began.
func (a *App) sendInEitherEncoding(value []byte, v any, send func([]byte) error) error {
	err := send(value)
	if !errors.Is(err, ErrBadPayload) {
		return err
	}
	former := a.formerEncoding(value, v)
	if former == nil {
		return err
	}
	if again := send(former); !errors.Is(again, ErrBadPayload) {
		return again
	}
	return err
}
