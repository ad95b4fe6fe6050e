package exactjson

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var expectations sync.Map // the results of Expectation, by type

// Expectation returns the engine.Ask.Example for answers of a type.
func Expectation(t reflect.Type) ([]byte, error) {
	if b, known := expectations.Load(t); known {
		return b.([]byte), nil
	}
	shape, opaque := Schema(t)
	if opaque {
		decoders.Store(string(shape), t)
	}
	b, err := engine.Expect(nil, shape)
	if err == nil {
		expectations.Store(t, b)
	}
	return b, err
}

// decoders holds the types of answers in which a part decodes itself, by their shapes.
var decoders sync.Map

// TryAnswer decodes an engine.ProposedAnswer, and returns the error of its type.
func TryAnswer(body []byte) (err error) {
	var p engine.ProposedAnswer
	if err := json.Unmarshal(body, &p); err != nil {
		return err
	}
	t, known := decoders.Load(string(p.Shape))
	if !known {
		return &engine.Error{Code: engine.ErrNotFound, Err: errors.New("this worker has no type of that shape")}
	}
	defer func() {
		if v := recover(); v != nil {
			err = &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the decoder of %v panics: %v", t, v)}
		}
	}()
	if field, err := refusedField(t.(reflect.Type), p.Answer); err != nil {
		return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("%s%w", field, err)}
	}
	return nil
}

// refusedField decodes JSON into a type. After an error it returns the path to the field that has
// caused it, which the error of a type's own decoder does not tell, with a colon.
func refusedField(t reflect.Type, text []byte) (path string, err error) {
	if err = Unmarshal(text, reflect.New(t).Interface()); err == nil {
		return "", nil
	}
	const deepest = 8
	before, after := "", ""
	for range deepest {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(text, &fields) // none unless it is an object
		found := false
		for name, value := range fields {
			key, _ := json.Marshal(name) // a string always encodes
			alone := Unmarshal(fmt.Appendf(nil, "%s{%s:%s}%s", before, key, value, after), reflect.New(t).Interface())
			if found = alone != nil && alone.Error() == err.Error(); found {
				path, text, before, after = path+"."+name, value, before+"{"+string(key)+":", "}"+after
				break
			}
		}
		if !found {
			break
		}
	}
	if path != "" {
		path = path[1:] + ": "
	}
	return path, err
}
