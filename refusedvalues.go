package pawl

import (
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// failureWithoutValues is failureOf without the values in a decoder's error that err wraps.
func failureWithoutValues(err error) *engine.Failure {
	f := failureOf(err)
	valuecodec.HideValues(f, err)
	return f
}

// faultOfDecoding returns ErrBadPayload without values for a decoder's error, and any other error as it is.
func faultOfDecoding(err error) error {
	if valuecodec.IsRefusal(err) {
		return errorOf(failureWithoutValues(err))
	}
	return err
}
