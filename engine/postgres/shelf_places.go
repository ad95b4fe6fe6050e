package postgres

import (
	"path"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// fileRings has the names of the rings of files. Files of one kind live about equally long: blob files and packs for a Keep, the history
// for its retention, and the store's tables until their next compaction. The few other files are with those tables.
var fileRings = [...]string{"chunks_sst", "chunks_blob", "chunks_history"}

// ringOf returns the index in fileRings for the name of a file.
func ringOf(name string) int {
	switch {
	case path.Ext(name) == ".blob", path.Ext(name) == shelf.PackExt:
		return 1
	case strings.HasPrefix(name, "/history/"):
		return 2
	}
	return 0
}

// place is what the writing tenure knows of a file.
type place struct {
	size int64
	ring int
	// table probably has all chunks of the file, so a read need not search the other tables. It is "" if there is no such table.
	table string
}

// places knows the files of the writing tenure, and the tables for their next chunks.
type places struct {
	mu    sync.Mutex
	files map[string]place       // by id; nil unless the shelf is taken
	open  [len(fileRings)]string // all "" while the rings are not in use
}

// reset begins a tenure.
func (p *places) reset(files map[string]place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.files, p.open = files, [len(fileRings)]string{}
}

// find returns the place of a file, and reports whether the file may exist.
func (p *places) find(id string) (_ place, mayExist bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f, exists := p.files[id]
	return f, exists || p.files == nil
}

// openFor returns the table that takes the chunks of a file.
func (p *places) openFor(id string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.open[p.files[id].ring]
}

// noteMove notes that the chunks of a file have moved between two tables.
func (p *places) noteMove(id, source, target string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f, exists := p.files[id]; exists && f.table == source {
		f.table = target
		p.files[id] = f
	}
}

func (p *places) setOpen(tables [len(fileRings)]string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = tables
}

// placed is a write of the shelf, as the arguments of pawl.save and pawl.save_in_rings.
type placed struct {
	names, ids []string // the changes that pawl.save makes
	datas      [][]byte
	fields     *shelf.Fields

	targets, files []string // the chunks for the rings
	starts         []int64
	chunks         [][]byte

	after map[string]*place // the changed files; nil for a file that has ended
}

// place divides the changes. With rings, the end of a file needs no statement: a chunk without a name is garbage.
func (p *places) place(changes []shelf.Change) placed {
	p.mu.Lock()
	defer p.mu.Unlock()
	w, hasRings := placed{fields: &shelf.Fields{}, after: map[string]*place{}}, p.open[0] != ""
	file := func(id string) *place {
		if w.after[id] == nil {
			w.after[id] = new(p.files[id])
		}
		return w.after[id]
	}
	for _, c := range changes {
		isForRings := hasRings
		switch {
		case c.Fields != nil:
			w.fields = c.Fields
			continue
		case c.Data != nil:
			f := file(c.ID)
			target := p.open[f.ring]
			if hasRings {
				w.targets, w.files, w.starts, w.chunks = append(w.targets, target), append(w.files, c.ID), append(w.starts, f.size), append(w.chunks, c.Data)
			}
			if f.size > 0 && f.table != target {
				target = ""
			}
			f.size, f.table = f.size+int64(len(c.Data)), target
		case c.Name == "":
			w.after[c.ID] = nil
		case c.ID != "":
			file(c.ID).ring, isForRings = ringOf(c.Name), false
		default:
			isForRings = false
		}
		if !isForRings {
			w.names, w.ids, w.datas = append(w.names, c.Name), append(w.ids, c.ID), append(w.datas, c.Data)
		}
	}
	return w
}

// noteSaved takes over the files of a write that has succeeded, and returns the bytes that were written or have ended.
func (p *places) noteSaved(w placed) (changed int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, f := range w.after {
		if f == nil {
			changed += p.files[id].size
			delete(p.files, id)
		} else if p.files != nil {
			changed += f.size - p.files[id].size
			p.files[id] = *f
		}
	}
	return changed
}
