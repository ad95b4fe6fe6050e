package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// indexedCells returns the indexed cells of some actors of a type.
func (e *Engine) indexedCells(typ string, ids [][]byte) ([][]report.Indexed, error) {
	e.mu.Lock()
	indexes := slices.Clone(e.mu.f.indexes.of[typ])
	e.mu.Unlock()
	all := make([][]report.Indexed, len(ids))
	for i, id := range ids {
		for _, x := range indexes {
			cell := report.Indexed{Key: x.Name}
			for _, name := range x.Cells { // the present name, and then former ones
				value, found, err := e.lookup(engine.Actor{Type: typ, ID: string(id)}, engine.Key{Cell: name})
				if err != nil {
					return nil, err
				}
				if cell.Value = report.Short(view.JSON(value)); found {
					break
				}
			}
			all[i] = append(all[i], cell)
		}
	}
	return all, nil
}
