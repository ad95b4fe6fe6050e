package record

import "github.com/pawl-go/pawl/internal/contract/engine"

// ParcelOp is the op parcel: the messages of a record to another shard. The parcels to each shard are numbered from 1, in the order
// of their ops.
type ParcelOp struct {
	To      int
	Body    []byte // see EncodeParcel
	Sender  engine.ID
	Once    []engine.ID // the tells that the sender makes once
	Started []engine.ID // the runs that the sender starts, if it is a run
}

// Parcel writes the op parcel.
func (w *Encoder) Parcel(x *ParcelOp) {
	w.ParcelsTo |= 1 << x.To
	at := w.Open(OpParcel)
	w.Uint(1, uint64(x.To))
	w.Bytes(2, x.Body)
	w.Buf = putID(w.Buf, 3, x.Sender)
	w.Bytes(5, PackIDs(x.Once))
	w.Bytes(6, PackIDs(x.Started))
	w.Shut(at)
}

// Decode reads the body of the op.
func (x *ParcelOp) Decode(b []byte) error {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.To = int(min(d.Num, engine.MostShards))
		case 2:
			x.Body = d.Bytes()
		case 3, 4:
			d.ID(&x.Sender, d.Field-3)
		case 5:
			x.Once = UnpackIDs(d.Body)
		case 6:
			x.Started = UnpackIDs(d.Body)
		}
	}
	return d.Err
}

// ShardKind says what a ShardOp records. The numbers are stored.
type ShardKind uint8

// The kinds.
const (
	// Founded makes new data the shard Shard of Number shards, with the random id Check.
	Founded ShardKind = 1
	// Met says that the data of another shard have the id Check.
	Met ShardKind = 2
	// Arrived says that the record has the messages of the parcel Number of another shard. Check is its checksum.
	Arrived ShardKind = 3
	// Confirmed removes the parcels to another shard up to Number.
	Confirmed ShardKind = 4
)

// ShardOp is the op shard.
type ShardOp struct {
	Kind          ShardKind
	Shard         int
	Number, Check uint64
	// Cleared says, in Arrived and Confirmed, that the other shard has cleared its parcels up to this number.
	Cleared uint64
	Starts
}

// Starts lists the runs that a step of a run has started by a parcel.
type Starts struct {
	Starter engine.ID
	Step    uint32
	Group   string // see ledger.Starter
	Started []engine.ID
}

// Shard writes the op shard.
func (w *Encoder) Shard(x *ShardOp) {
	if x.Kind == Arrived {
		w.ParcelFrom = 1 << x.Shard
	}
	at := w.Open(OpShard)
	w.Uint(1, uint64(x.Kind))
	w.Uint(2, uint64(x.Shard))
	w.Uint(3, x.Number)
	w.Uint(4, x.Check)
	w.Buf = putID(w.Buf, 5, x.Starter)
	w.Uint(7, uint64(x.Step))
	w.Str(8, x.Group)
	w.Bytes(9, PackIDs(x.Started))
	w.Uint(10, x.Cleared)
	w.Shut(at)
}

// Decode reads the body of the op.
func (x *ShardOp) Decode(b []byte) error {
	d := Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Kind = ShardKind(d.Num)
		case 2:
			x.Shard = int(min(d.Num, engine.MostShards))
		case 3:
			x.Number = d.Num
		case 4:
			x.Check = d.Num
		case 5, 6:
			d.ID(&x.Starter, d.Field-5)
		case 7:
			x.Step = uint32(d.Num)
		case 8:
			x.Group = string(d.Body)
		case 9:
			x.Started = UnpackIDs(d.Body)
		case 10:
			x.Cleared = d.Num
		}
	}
	return d.Err
}

// EncodeParcel returns the body of a parcel: the stops, reminders, offers and tells of e, as the ops of a record.
func EncodeParcel(e *engine.Effects, starts *Starts) []byte {
	var w Encoder
	for _, x := range e.Stops {
		w.Progress(OpStop, &ProgressOp{Invocation: x.ID, Name: x.Reason})
	}
	for i := range e.Reminders {
		w.Reminder(&e.Reminders[i])
	}
	for i := range e.Offers {
		w.Offer(&e.Offers[i])
	}
	for _, r := range e.Requests {
		w.Request(r, engine.ID{}, false)
	}
	if starts.Started != nil {
		w.Shard(&ShardOp{Starts: *starts})
	}
	return w.Buf
}

// DecodeParcel undoes EncodeParcel.
func DecodeParcel(b []byte) (*engine.Effects, Starts, error) {
	e, d := &engine.Effects{}, Decoder{Rest: b}
	var shard ShardOp
	for d.NextOp() {
		switch d.Field {
		case OpStop:
			var x *ProgressOp
			if x, d.Err = DecodeProgress(d.Body); d.Err == nil {
				e.Stops = append(e.Stops, engine.Stop{ID: x.Invocation, Reason: x.Name})
			}
		case OpReminder:
			c, err := DecodeReminder(d.Body)
			e.Reminders, d.Err = append(e.Reminders, c), err
		case OpOffer:
			o, err := DecodeOffer(d.Body)
			e.Offers, d.Err = append(e.Offers, o), err
		case OpRequest:
			var x RequestOp
			d.Err = x.Decode(d.Body, nil)
			e.Requests = append(e.Requests, x.Request)
		case OpShard:
			d.Err = shard.Decode(d.Body)
		case OpWorkflow: // formats 44 to 47 wrote an empty one before the request of a run
		default: // a later release has made the parcel, which waits until this shard is upgraded
			d.Err = ErrBad
		}
	}
	return e, shard.Starts, d.Err
}
