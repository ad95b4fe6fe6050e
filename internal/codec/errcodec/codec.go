// Package errcodec turns the errors of Go code into the failures that an engine records, and back.
package errcodec

import (
	"errors"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Codec knows the error types of package pawl. They stay there, since programs and records have their names.
type Codec struct {
	Encode     func(err error) (f *engine.Failure, causes []error) // f is nil unless err is an AppError or a PanicError
	Marked     func(err error) (marked error, final bool)          // marked is nil unless Retry or Final has returned err
	AppError   func(f *engine.Failure, known error, causes []error) error
	PanicError func(f *engine.Failure) error
}

// MaxCauses limits the depth to which wrapped errors are followed, in case Unwrap returns a
// cycle.
const MaxCauses = 100

// FailureOf encodes an error of a method for its outcome. The message of the outermost error is
// kept as a whole. Of the errors that it wraps, only those are kept that errors.Is or errors.As
// can find elsewhere. An error that came from another method and is returned unchanged is
// encoded to the same failure. An error that wraps a registered one has the code of that error.
func (c *Codec) FailureOf(err error) *engine.Failure {
	if f := c.significant(err, MaxCauses); f != nil {
		return f
	}
	f := &engine.Failure{Message: err.Error(), Causes: c.causesOf(err, MaxCauses)}
	if slices.ContainsFunc(f.Causes, func(x *engine.Failure) bool { return x.Kind != engine.FailureApp }) {
		return f // a cancel, a panic or another error of Pawl means more than the application's code
	}
	if i := slices.IndexFunc(f.Causes, func(x *engine.Failure) bool { return x.Code != "" }); i >= 0 {
		f.Code, f.Detail = f.Causes[i].Code, f.Causes[i].Detail
	}
	return f
}

// significant encodes an error that errors.Is or errors.As can find elsewhere. It returns nil
// for others.
func (c *Codec) significant(err error, depth int) *engine.Failure {
	if f, causes := c.Encode(err); f != nil {
		f.Causes = c.encodeAll(causes, depth-1)
		return f
	}
	if marked, final := c.Marked(err); final {
		return c.finalFailure(marked, depth)
	} else if marked != nil {
		return c.significant(marked, depth)
	}
	switch e := err.(type) { //nolint:errorlint // one level at a time is the point
	case *engine.Error:
		f := engine.FailureOf(e)
		f.Causes = c.encodeAll([]error{e.Err}, depth-1)
		if f.Message == "" && len(f.Causes) == 1 && f.Causes[0].Flags != 0 { // see causeOf
			f.Flags, f.Causes = f.Causes[0].Flags, f.Causes[0].Causes
		}
		return f
	case engine.Code:
		return engine.Fail(e, "")
	}
	r := RegisteredAs(err)
	if r == nil {
		return nil
	}
	f := &engine.Failure{Code: r.Code, Message: err.Error(), Causes: c.causesOf(err, depth)}
	if r.Type != nil {
		// An error cannot be refused. One that does not encode still has its code and message.
		if f.Detail, _ = exactjson.Marshal(err, exactjson.AnyCaller); f.Detail == nil {
			f.Detail, _ = exactjson.Show(err)
		}
	}
	return f
}

// finalFailure encodes an error marked Final. It moves a retryable code one level down, so that
// the caller of this method does not treat it as an error of its own call.
func (c *Codec) finalFailure(marked error, depth int) *engine.Failure {
	f := c.significant(marked, depth)
	if f != nil && f.Kind == engine.FailurePawl && engine.Code(f.Code).Retryable() {
		return &engine.Failure{Message: marked.Error(), Causes: []*engine.Failure{f}}
	}
	return f
}

// causesOf encodes the errors that err wraps.
func (c *Codec) causesOf(err error, depth int) []*engine.Failure {
	return c.encodeAll(Unwrap(err), depth-1)
}

func (c *Codec) encodeAll(errs []error, depth int) []*engine.Failure {
	if depth <= 0 {
		return nil
	}
	var fs []*engine.Failure
	for _, err := range errs {
		if err == nil {
			continue
		}
		if f := c.significant(err, depth); f != nil {
			fs = append(fs, f)
		} else {
			fs = append(fs, c.causesOf(err, depth)...)
		}
	}
	return fs
}

// Unwrap returns the errors that err wraps directly.
func Unwrap(err error) []error {
	switch e := err.(type) { //nolint:errorlint // one level at a time is the point
	case interface{ Unwrap() error }:
		if below := e.Unwrap(); below != nil {
			return []error{below}
		}
	case interface{ Unwrap() []error }:
		return e.Unwrap()
	}
	return nil
}

// ErrorOf decodes a failure into an *Error, a *PanicError, or an *AppError with the registered
// errors.
func (c *Codec) ErrorOf(f *engine.Failure) error {
	switch f.Kind {
	case engine.FailurePawl:
		return &engine.Error{
			Code: engine.Code(f.Code), Invocation: f.Invocation, Actor: f.Actor, Method: f.Method,
			Err: c.causeOf(f),
		}
	case engine.FailurePanic:
		err := c.PanicError(f)
		if f.InDoubt() {
			err = c.AppError(&engine.Failure{Message: err.Error()}, nil, []error{err, engine.ErrOutcomeUnknown})
		}
		return err
	case engine.FailureApp:
	}
	var known error
	if r := RegisteredUnder(f.Code); r != nil {
		known = r.value(f.Detail)
	}
	return c.AppError(f, known, c.errorsOf(f.Causes))
}

// causeOf returns the error that an *Error wraps. That error carries the flags.
func (c *Codec) causeOf(f *engine.Failure) error {
	message, causes := f.Message, c.errorsOf(f.Causes)
	switch {
	case len(causes) > 0:
		first := wording.Unprefixed(causes[0].Error())
		if len(causes) == 1 && (message == "" || message == first) {
			if f.Flags == 0 {
				return causes[0]
			}
			message = first
		} else if engine.Code(f.Code) != engine.ErrParked && !strings.Contains(message, first) { // engine.Parked names its cause
			message = first + "; " + message
		}
	case f.Flags != 0:
	case message != "":
		return errors.New(message)
	default:
		return nil
	}
	return c.AppError(&engine.Failure{Message: message, Flags: f.Flags}, nil, causes)
}

func (c *Codec) errorsOf(fs []*engine.Failure) []error {
	if len(fs) == 0 {
		return nil
	}
	errs := make([]error, len(fs))
	for i, f := range fs {
		errs[i] = c.ErrorOf(f)
	}
	return errs
}
