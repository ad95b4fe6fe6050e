package pawl

import (
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// checkWrite returns an error if the cell of an actor type that a write names cannot
// decode its value. Of a key without a cell nothing is known. The registry does not change
// any more.
func (g *registry) checkWrite(typ string, w *engine.Write) error {
	t := g.byName[typ]
	if t == nil {
		return nil
	}
	for i := range t.cells {
		c := &t.cells[i]
		if c.Name != w.Key.Cell {
			continue
		}
		if c.InMap != w.Key.InMap {
			if c.InMap {
				return fmt.Errorf("%s is a map: name an entry of it", c.Path)
			}
			return fmt.Errorf("%s is no map: it has no entries", c.Path)
		}
		for _, in := range reflect.New(c.Type).Interface().(durable).contents() {
			if err := decode(t.codec, w.Value, reflect.New(in).Interface()); err != nil {
				return fmt.Errorf("%s cannot hold this value: %w", c.Path, err)
			}
		}
	}
	return nil
}

// schema returns the JSON Schemas of a method's argument and result, or nil if the codec is not
// JSON.
func (a *App) schema(typ, name string) (in, out map[string]any) {
	t := a.reg.byName[typ]
	if _, isJSON := a.cfg.Codec.(exactjson.Codec); t == nil || !isJSON || t.rt.Methods[name] == nil {
		return nil, nil
	}
	m, ok := t.rt.Methods[name].Code.(*method)
	if !ok {
		return nil, nil
	}
	of := func(t reflect.Type) map[string]any {
		if t == reflect.TypeFor[None]() {
			return nil
		}
		return v1.SchemaOf(t)
	}
	return of(m.in), of(m.out)
}
