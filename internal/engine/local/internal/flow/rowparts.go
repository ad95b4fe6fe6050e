package flow

import (
	"cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The row of a long run is stored as a head and a series of parts, so that a wake writes only what is new (decision 160). Each
// part is the patch of one suspension (rowlists.go). The op loaded has only the head, and so has a checkpoint while the run is in memory,
// with one more patch. A replay of the journal therefore reads parts. It always finds them, since a series leaves the
// store only together with the marker of a checkpoint that is behind the series' last use.

// The fields that only a row with a series has.
const (
	fieldPayload = 52 // of the request
	fieldUnsaved = 53 // the patch from the last part to the row of a checkpoint
)

const (
	// splitFrom is the default of Parts.From. A smaller row costs less to write again than its parts cost to read.
	splitFrom = 1 << 10
	// keptBytes is the approximate size of an entry or an undo in a row, without its value.
	keptBytes = 40
	// A series begins anew when its parts have mostWaste times the size of the row, as after many failed attempts of an action.
	mostWaste = 4
	// readCost is the size of the records that take as long to replay as one read of the store.
	readCost = 8 << 10
)

// Parts is the state of the flow for rows with a series.
type Parts struct {
	// From is the size in bytes from which the row of a run is split; 0 for the default.
	From int
	// Saved returns the values that the store has in ledger.PartsMap, from one key on and below another. Only a replay calls it.
	Saved func(from, end string) ([][]byte, error)

	dropped []ledger.Series // that the store may still have
	cost    int64
}

// TakeCost returns the work of a replay for the rows that were loaded since the last call, in bytes of the journal.
func (s *Parts) TakeCost() (cost int64) {
	cost, s.cost = s.cost, 0
	return cost
}

// savedParts describes the series of a run. It is never changed, since a checkpoint may have taken it.
type savedParts struct {
	ledger.Series
	size int    // of all parts
	head []byte // as it was read
	row  []byte // whose lists are the result of all parts
}

func (p *Pending) savedParts() *savedParts {
	if p.owed == nil {
		return nil
	}
	return p.owed.parts
}

// chooseSeries returns the id of the series for a run that is suspended with some further results, or zero for a whole row.
func (f *Flow) chooseSeries(p *Pending, results []engine.Result) engine.ID {
	if s := p.savedParts(); s != nil && s.size <= mostWaste*len(s.row) {
		return s.ID
	}
	size := len(p.Request.Payload) + keptBytes*(len(p.Keeps)+len(results)+len(p.Undos()))
	for i := range p.Keeps {
		size += len(cmp.Or(p.Keeps[i].Outcome, &engine.Outcome{}).Value)
	}
	for i := range results {
		size += len(results[i].Outcome.Value)
	}
	for _, u := range p.Undos() {
		size += undoBytes(u)
	}
	if size < cmp.Or(f.Parts.From, splitFrom) {
		return engine.ID{}
	}
	return engine.ID{Hi: f.Places, Lo: uint64(f.Last)} // places also rise over a restore
}

// useSeries applies the result of chooseSeries. The row is touched already, as for dropSeries.
func (f *Flow) useSeries(p *Pending, id engine.ID) {
	if s := p.savedParts(); s != nil && s.ID == id {
		return
	}
	if f.dropSeries(p); !id.IsZero() {
		p.owing().parts = &savedParts{Series: ledger.Series{Run: p.Request.ID, ID: id}}
	}
}

// dropSeries leaves the parts of p, if it has any, to the next checkpoint for removal.
func (f *Flow) dropSeries(p *Pending) {
	if s := p.savedParts(); s != nil {
		f.Parts.dropped, p.owing().parts = append(f.Parts.dropped, s.Series), nil
	}
}

// RemoveLooseParts removes all parts but those of stored runs. It is for the flow of a backup, which has the other rows whole.
func (f *Flow) RemoveLooseParts() {
	for _, p := range f.Requests {
		f.dropSeries(p)
	}
	for _, s := range f.Parts.dropped {
		for n := range s.Count {
			f.book(ledger.PartsMap.Field, s.Key(n), nil)
		}
	}
}

// split returns the fields for the head of a row with a series, and the patch for its lists.
func (p *Taken) split() (fields, patch []byte) {
	bare := *p
	bare.Request = new(*p.Request)
	bare.Request.Payload = nil
	lists, fields := splitRow(record.PutBytes(bare.Encode(), fieldPayload, p.Request.Payload))
	saved, _ := splitRow(p.savedParts().row)
	return fields, saved.patchTo(&lists)
}

// ledgerRow returns the row with which p is stored, and adds the next part if p has a series.
func (f *Flow) ledgerRow(p *Pending) []byte {
	t, s := p.Taken(), p.savedParts()
	if s == nil {
		return t.Encode()
	}
	fields, patch := t.split()
	return f.Ledger.Stored.AddPart(s.Series, patch).Head(fields)
}

// checkpointRow returns the row of a request in memory.
func (p *Taken) checkpointRow() []byte {
	s := p.savedParts()
	if s == nil {
		return p.Encode()
	}
	fields, patch := p.split()
	return s.Head(record.PutBytes(fields, fieldUnsaved, patch))
}

// withParts adds the parts to a row of the journal or of a checkpoint, if it has a series. The newest parts may not be in the store yet.
func (f *Flow) withParts(row []byte) ([]byte, error) {
	s, split := ledger.SeriesOf(row)
	if !split || f.Parts.Saved == nil {
		return s.Join(row, nil)
	}
	parts, err := f.Parts.Saved(s.Key(0), s.Key(s.Count))
	if err != nil {
		return nil, err
	}
	a := f.Entry(ledger.Actor)
	defer f.Tidy(a)
	for n := 0; n < s.Count && n <= len(parts); n++ {
		switch part := unsavedPart(a.Changes, s.Key(n)); {
		case part == nil:
		case n < len(parts):
			parts[n] = part
		default:
			parts = append(parts, part)
		}
	}
	return s.Join(row, parts)
}

func unsavedPart(c *Changes, key string) []byte {
	for ; c != nil; c = c.Under {
		if m := c.Part(&ledger.PartsMap); m != nil {
			if part, exists, _ := m.Get(key); exists {
				return part
			}
		}
	}
	return nil
}

// expand returns the whole row for a head with its parts. It returns any other row as it is, and nil.
func expand(row []byte) (whole []byte, _ *savedParts, _ error) {
	series, split := ledger.SeriesOf(row)
	if !split {
		return row, nil, nil
	}
	var lists rowLists
	var unsaved []byte
	s, found, d := &savedParts{Series: series}, 0, record.Decoder{Rest: row}
	for rest := row; d.Next(); rest = d.Rest {
		switch d.Field {
		case ledger.FieldPart:
			found, s.size, d.Err = found+1, s.size+len(d.Body)+keptBytes, lists.apply(d.Body)
		case fieldUnsaved:
			unsaved = d.Body
		default:
			s.head = append(s.head, rest[:len(rest)-len(d.Rest)]...)
		}
	}
	if d.Err != nil || found != s.Count { // a view of the journal needs only the head
		return row, nil, d.Err
	}
	if s.row = lists.join(s.head); unsaved == nil {
		return s.row, s, nil
	}
	err := lists.apply(unsaved)
	return lists.join(s.head), s, err
}
