package pawl

import (
	"errors"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
)

// maxCauses limits the depth to which wrapped errors are followed, in case Unwrap returns a
// cycle.
const maxCauses = 100

// failureOf encodes an error of a method for its outcome. The message of the outermost error is
// kept as a whole. Of the errors that it wraps, only those are kept that errors.Is or errors.As
// can find elsewhere. An error that came from another method and is returned unchanged is
// encoded to the same failure. An error that wraps a registered one has the code of that error.
func failureOf(err error) *engine.Failure {
	if f := significant(err, maxCauses); f != nil {
		return f
	}
	f := &engine.Failure{Message: err.Error(), Causes: causesOf(err, maxCauses)}
	if slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return c.Kind != engine.FailureApp }) {
		return f // a cancel, a panic or another error of Pawl means more than the application's code
	}
	if i := slices.IndexFunc(f.Causes, func(c *engine.Failure) bool { return c.Code != "" }); i >= 0 {
		f.Code, f.Detail = f.Causes[i].Code, f.Causes[i].Detail
	}
	return f
}

// significant encodes an error that errors.Is or errors.As can find elsewhere. It returns nil
// for others.
func significant(err error, depth int) *engine.Failure {
	switch e := err.(type) { //nolint:errorlint // one level at a time is the point
	case *AppError:
		return &engine.Failure{
			Code: e.Code, Message: e.Message, Detail: e.Detail,
			Invocation: e.invocation, Actor: e.actor, Method: e.method,
			Causes: encodeAll(e.causes, depth-1),
		}
	case *PanicError:
		return &engine.Failure{Kind: engine.FailurePanic, Message: e.Value, Detail: []byte(e.Stack)}
	case *Error:
		return pawlFailure(e, depth)
	case Code:
		return engine.Fail(e, "")
	case *retryError:
		return significant(e.err, depth)
	case *finalError:
		return finalFailure(e, depth)
	}
	r := registeredAs(err)
	if r == nil {
		return nil
	}
	f := &engine.Failure{Code: r.code, Message: err.Error(), Causes: causesOf(err, depth)}
	if r.typ != nil {
		// An error cannot be refused. One that does not encode still has its code and message.
		if f.Detail, _ = exactjson.Marshal(err, exactjson.AnyCaller); f.Detail == nil {
			f.Detail, _ = exactjson.Show(err)
		}
	}
	return f
}

func pawlFailure(e *Error, depth int) *engine.Failure {
	f := engine.FailureOf(e)
	f.Causes = encodeAll([]error{e.Err}, depth-1)
	return f
}

// finalFailure encodes an error marked Final. It moves a retryable code one level down, so that
// the caller of this method does not treat it as an error of its own call.
func finalFailure(e *finalError, depth int) *engine.Failure {
	f := significant(e.err, depth)
	if f != nil && f.Kind == engine.FailurePawl && Code(f.Code).Retryable() {
		return &engine.Failure{Message: e.Error(), Causes: []*engine.Failure{f}}
	}
	return f
}

// causesOf encodes the errors that err wraps.
func causesOf(err error, depth int) []*engine.Failure {
	return encodeAll(unwrap(err), depth-1)
}

func encodeAll(errs []error, depth int) []*engine.Failure {
	if depth <= 0 {
		return nil
	}
	var fs []*engine.Failure
	for _, err := range errs {
		if err == nil {
			continue
		}
		if f := significant(err, depth); f != nil {
			fs = append(fs, f)
		} else {
			fs = append(fs, causesOf(err, depth)...)
		}
	}
	return fs
}

// unwrap returns the errors that err wraps directly.
func unwrap(err error) []error {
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

// errorOf decodes a failure into an *Error, a *PanicError, or an *AppError with the registered
// errors.
func errorOf(f *engine.Failure) error {
	switch f.Kind {
	case engine.FailurePawl:
		return &Error{
			Code: Code(f.Code), Invocation: f.Invocation, Actor: f.Actor, Method: f.Method,
			Err: causeOf(f),
		}
	case engine.FailurePanic:
		var err error = &PanicError{Value: f.Message, Stack: string(f.Detail)}
		if f.InDoubt() {
			err = &AppError{Message: err.Error(), causes: []error{err, ErrOutcomeUnknown}}
		}
		return err
	case engine.FailureApp:
	}
	e := &AppError{Code: f.Code, Message: f.Message, Detail: f.Detail, causes: errorsOf(f.Causes)}
	e.where(f)
	if r := registeredCode(f.Code); r != nil {
		e.known = r.value(f.Detail)
	}
	return e
}

// causeOf returns the error that an *Error wraps.
func causeOf(f *engine.Failure) error {
	switch {
	case len(f.Causes) > 0:
		causes := errorsOf(f.Causes)
		first := engine.Unprefixed(causes[0].Error())
		switch {
		case len(causes) == 1 && (f.Message == "" || f.Message == first):
			return causes[0]
		case Code(f.Code) != ErrParked && !strings.Contains(f.Message, first): // engine.Parked names its cause
			return &AppError{Message: first + "; " + f.Message, causes: causes}
		}
		return &AppError{Message: f.Message, causes: causes}
	case f.Message != "":
		return errors.New(f.Message)
	}
	return nil
}

func errorsOf(fs []*engine.Failure) []error {
	if len(fs) == 0 {
		return nil
	}
	errs := make([]error, len(fs))
	for i, f := range fs {
		errs[i] = errorOf(f)
	}
	return errs
}

// value returns the registered error, or nil if its detail cannot be decoded.
func (r *registered) value(detail []byte) error {
	if r.sentinel != nil {
		return r.sentinel
	}
	if len(detail) == 0 {
		return nil
	}
	e, err := r.decode(detail)
	if err != nil {
		return nil //nolint:nilerr // code and message are kept by the AppError
	}
	return e
}
