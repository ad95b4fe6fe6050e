package flow

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Shard is what one log of an application has on record about all its logs.
type Shard struct {
	Index int
	Peers []Peer // one for each shard; that at Index has only its ID
}

// Peer counts the parcels between this shard and another shard.
type Peer struct {
	ID              uint64 // is drawn for the data of a shard, and tells them from empty data in their place; 0: not known yet
	Made, Confirmed uint64 // the ledger has the parcels to the peer above Confirmed, up to Made
	Received        uint64 // is the number of the newest parcel from the peer
	Checksum        uint64 // of that parcel
	Cleared         uint64 // the peer has cleared its parcels at least up to this number: see package parcels
}

// groupOf returns ledger.Starter.Group. The shard may be nil.
func (s *Shard) groupOf(a engine.Actor) string {
	if s == nil {
		return ""
	}
	return a.Group() + ":"
}

// ApplyParcel applies the op parcel.
func (f *Flow) ApplyParcel(x *record.ParcelOp) {
	peer := &f.Shard.Peers[x.To]
	peer.Made++
	f.Ledger.Parcels.Add(x.To, peer.Made, x.Body)
	for _, id := range x.Once {
		if s := f.Requests[x.Sender]; s != nil && s.Status == InFlow {
			f.keep(s, Kept{ID: id})
		}
	}
	for _, id := range x.Started { // the shard of the started run keeps the entry
		f.Ledger.Workflows.DropStarter(ledger.Starter{Of: id, Run: x.Sender})
	}
}

// ApplyShard applies the op shard.
func (f *Flow) ApplyShard(x *record.ShardOp) {
	if x.Kind == record.Founded {
		f.Shard = &Shard{Index: x.Shard, Peers: make([]Peer, x.Number)}
	}
	peer := &f.Shard.Peers[x.Shard]
	peer.Cleared = max(peer.Cleared, x.Cleared)
	switch x.Kind {
	case record.Founded, record.Met:
		peer.ID = x.Check
	case record.Arrived:
		peer.Received, peer.Checksum = x.Number, x.Check
		for _, id := range x.Started {
			f.Ledger.Workflows.AddStarter(ledger.Starter{Of: id, Run: x.Starter, Step: x.Step, Group: x.Group})
		}
	case record.Confirmed:
		for peer.Confirmed < min(x.Number, peer.Made) {
			peer.Confirmed++
			f.Ledger.Parcels.Remove(x.Shard, peer.Confirmed)
		}
	}
}

func (f *Flow) replayShardOp(op protowire.Number, b []byte) error {
	var shards uint64
	if f.Shard != nil {
		shards = uint64(len(f.Shard.Peers))
	}
	if op == record.OpParcel {
		var x record.ParcelOp
		if x.Decode(b) != nil || uint64(x.To) >= shards {
			return record.ErrBad
		}
		f.ApplyParcel(&x)
		return nil
	}
	var x record.ShardOp
	err := x.Decode(b)
	if x.Kind == record.Founded {
		shards = x.Number
	}
	if err != nil || uint64(x.Shard) >= shards || shards > engine.MostShards {
		return record.ErrBad
	}
	f.ApplyShard(&x)
	return nil
}

// encode writes the shard, which may be nil, into the marker of a checkpoint.
func (s *Shard) encode(w *record.Encoder) {
	if s == nil {
		return
	}
	at := w.Open(record.OpShard)
	w.Uint(1, uint64(s.Index))
	for _, p := range s.Peers {
		from := w.Open(2)
		for i, n := range [...]uint64{p.ID, p.Made, p.Confirmed, p.Received, p.Checksum, p.Cleared} {
			w.Uint(protowire.Number(i+1), n)
		}
		w.Shut(from)
	}
	w.Shut(at)
}

func decodeShard(b []byte) (*Shard, error) {
	s, d := &Shard{}, record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			s.Index = int(d.Num)
		case 2:
			var p Peer
			fields, in := [...]*uint64{&p.ID, &p.Made, &p.Confirmed, &p.Received, &p.Checksum, &p.Cleared}, record.Decoder{Rest: d.Body}
			for in.Next() {
				if int(in.Field) <= len(fields) {
					*fields[in.Field-1] = in.Num
				}
			}
			s.Peers, d.Err = append(s.Peers, p), in.Err
		}
	}
	return s, d.Err
}
