package elect

import (
	"encoding/json"
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// state is the stored state. The caller of the Elector protects it with a checksum.
type state struct {
	Index   uint64   `json:"index"` // behind which the log begins
	Term    uint64   `json:"term"`  // of that entry
	Hard    []byte   `json:"hard"`
	Entries [][]byte `json:"entries"`
}

func encodeState(s *raft.MemoryStorage, hard *raftpb.HardState) ([]byte, error) {
	snap, err := s.Snapshot()
	if err != nil {
		return nil, err
	}
	st := state{Index: snap.GetMetadata().GetIndex(), Term: snap.GetMetadata().GetTerm()}
	if st.Hard, err = proto.Marshal(hard); err != nil {
		return nil, err
	}
	first, _ := s.FirstIndex() // a MemoryStorage has no errors to tell
	last, _ := s.LastIndex()
	if first <= last {
		entries, err := s.Entries(first, last+1, 1<<30)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			b, err := proto.Marshal(e)
			if err != nil {
				return nil, err
			}
			st.Entries = append(st.Entries, b)
		}
	}
	return json.Marshal(st)
}

// decodeState makes the log. That of a new host begins, at all hosts alike, behind
// entry 1 of term 1, where the hosts were named.
func decodeState(b []byte, conf *raftpb.ConfState) (*raft.MemoryStorage, *raftpb.HardState, error) {
	st := state{Index: 1, Term: 1}
	hard := &raftpb.HardState{Term: new(st.Term), Commit: new(st.Index)}
	fail := func(err error) (*raft.MemoryStorage, *raftpb.HardState, error) {
		return nil, hard, fmt.Errorf("read state of an election: %w", err)
	}
	if b != nil {
		if err := json.Unmarshal(b, &st); err != nil {
			return fail(err)
		}
		if err := proto.Unmarshal(st.Hard, hard); err != nil {
			return fail(err)
		}
	}
	s := raft.NewMemoryStorage()
	snap := &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: conf, Index: new(st.Index), Term: new(st.Term)}}
	if err := s.ApplySnapshot(snap); err != nil {
		return fail(err)
	}
	var entries []*raftpb.Entry
	term := st.Term
	for k, b := range st.Entries {
		e := new(raftpb.Entry)
		if err := proto.Unmarshal(b, e); err != nil {
			return fail(err)
		}
		if e.GetIndex() != st.Index+uint64(k)+1 || e.GetTerm() < term {
			return fail(fmt.Errorf("entry %d of term %d is not the next", e.GetIndex(), e.GetTerm()))
		}
		term = e.GetTerm()
		entries = append(entries, e)
	}
	if last := st.Index + uint64(len(entries)); hard.GetCommit() < st.Index || hard.GetCommit() > last || hard.GetTerm() < term {
		return fail(fmt.Errorf("entries up to %d are committed, those from %d to %d are there", hard.GetCommit(), st.Index, last))
	}
	if err := s.Append(entries); err != nil {
		return fail(err)
	}
	return s, hard, s.SetHardState(hard)
}
