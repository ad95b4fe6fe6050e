// Package misuse makes the errors for mistakes in a program that uses the Go SDK. Each names the file and line of the
// mistake, which is that of the innermost caller outside of package pawl and of the packages that work for it.
package misuse

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltype"
)

// New returns the error for a programming error, with the file and line of the caller
// outside of the SDK.
func New(code pawltype.Code, cause error) *pawltype.Error {
	return &pawltype.Error{Code: code, Err: At(CallerPlace(), cause)}
}

// ErrNeedsMethod is the cause of an ErrNotInMethod.
var ErrNeedsMethod = errors.New("the context is not that of a method or a workflow. " +
	"Call this inside a workflow or an actor's method, with the ctx that Pawl gave you")

// InMethod returns the attempt to which ctx belongs. Outside of methods it panics with the
// caller's file and line.
func InMethod(ctx context.Context, what string) *dispatch.Attempt {
	attempt := dispatch.From(ctx)
	if attempt == nil {
		panic(New(pawltype.ErrNotInMethod, fmt.Errorf("%s: %w", what, ErrNeedsMethod)))
	}
	return attempt
}
