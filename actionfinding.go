package pawl

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// examine returns the outcome with which an operator has settled the action, if its function could have had that outcome.
func (a *action) examine() (_ *engine.Outcome, err error) {
	o := *a.Finding()
	if o.Failure == nil {
		err = a.checkSettledValue(a.app.cfg.Codec, "the result", o.Value, a.resultType)
	} else {
		o.Failure, err = a.settledRefusal(*o.Failure)
	}
	if err != nil {
		return nil, a.Reject(err.Error())
	}
	return &o, a.Accept(&o)
}

func (a *action) checkSettledValue(c Codec, what string, value []byte, t reflect.Type) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the decoder of %v panics: %v", t, v)
		}
	}()
	if err := valuecodec.Decode(c, value, reflect.New(t).Interface()); err != nil {
		return fmt.Errorf("%s does not decode as %v: %w", what, t, err)
	}
	if _, isJSON := c.(exactjson.Codec); !isJSON || t == reflect.TypeFor[None]() {
		return nil
	}
	value = exactjson.FromGo126(value, t)
	switch gaps := exactjson.Gaps(value, t); {
	case len(gaps) == 0:
	case gaps[0] == "":
		return fmt.Errorf("%s is null, and the code needs a %v", what, t)
	default:
		return fmt.Errorf("%s lacks fields of %v: %s", what, t, strings.Join(gaps, ", "))
	}
	if field := exactjson.LostField(value, t); field != "" {
		return fmt.Errorf("%s has the field %q, which %v lacks", what, field, t)
	}
	return nil
}

// settledRefusal returns a declared error in which errors.Is and errors.As find the registered error.
func (a *action) settledRefusal(f engine.Failure) (*engine.Failure, error) {
	switch r := errcodec.RegisteredUnder(f.Code); {
	case r == nil && f.Code != engine.RefusalWithoutClass:
		codes := append(errcodec.Codes(), engine.RefusalWithoutClass+" for a declared error that is not registered")
		return nil, fmt.Errorf("no error is registered as %s: use %s", f.Code, strings.Join(codes, ", "))
	case r != nil && r.Type != nil:
		if len(f.Detail) == 0 || string(f.Detail) == "null" {
			f.Detail = []byte("{}")
		}
		return &f, a.checkSettledValue(exactjson.Codec{}, "the detail of the error", f.Detail, r.Type)
	}
	return &f, nil
}
