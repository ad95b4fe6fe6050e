package service

import (
	"encoding/binary"
	"errors"
	"io"
	"math"

	"github.com/pawl-go/pawl/internal/sys/durable"
	"github.com/pawl-go/pawl/queue"
)

// The file of a snapshot, NAME-NUMBER.snapshot:
//
//	 0 ┬ magic "PAWLSNAP"
//	 8 ┼ version, CRC32C of all that follows, 4 bytes each, little endian
//	16 ┼ begin    uvarint: of the output queue, or 0 without one
//	   ┼ output   uvarint: last entry that the state covers, or 0
//	   ┼ check    CRC32C of that entry, 4 bytes little endian
//	   ┼ positions  count; source and index of the last handled input of each
//	   ┴ state    the rest, as the handler gave it
const (
	snapshotMagic   = "PAWLSNAP"
	snapshotVersion = 1
	snapshotHeader  = 16
)

// snapshot is a state with the inputs and outputs that it covers.
type snapshot struct {
	path      string // for errors
	begin     queue.Index
	output    queue.Index
	check     uint32 // of that output
	positions []Hop
	state     []byte
}

func (sn *snapshot) encode() []byte {
	b := append(make([]byte, 0, snapshotHeader+64+len(sn.state)), snapshotMagic...)
	b = binary.LittleEndian.AppendUint32(b, snapshotVersion)
	b = append(b, 0, 0, 0, 0)
	b = binary.AppendUvarint(b, uint64(sn.begin))
	b = binary.AppendUvarint(b, uint64(sn.output))
	b = binary.LittleEndian.AppendUint32(b, sn.check)
	b = appendHops(b, sn.positions)
	b = append(b, sn.state...)
	binary.LittleEndian.PutUint32(b[12:], checkOf(b[snapshotHeader:]))
	return b
}

func (sn *snapshot) decode(b []byte) error {
	switch {
	case len(b) < snapshotHeader || string(b[:8]) != snapshotMagic:
		return errors.New("it is not a snapshot")
	case binary.LittleEndian.Uint32(b[12:]) != checkOf(b[snapshotHeader:]):
		return errors.New("its checksum does not match")
	case binary.LittleEndian.Uint32(b[8:]) != snapshotVersion:
		return errors.New("its version is not known")
	}
	r := fieldReader{rest: b[snapshotHeader:]}
	sn.begin, sn.output = queue.Index(r.number()), queue.Index(r.number())
	sn.check = r.fixed32()
	sn.positions = r.hops(nil)
	sn.state = r.rest
	if r.bad {
		return errors.New("a field does not read")
	}
	return nil
}

// within returns a problem if the snapshot covers more of an input than through.
func (sn *snapshot) within(source uint32, through queue.Index) string {
	for _, h := range sn.positions {
		if h.Source == source && h.Index <= through && sn.begin == 0 {
			return ""
		}
	}
	return "it covers more than the position"
}

func readFile(d queue.Dir, name string) ([]byte, error) {
	f, err := d.Open(name, false)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	n, err := f.Size()
	if err != nil {
		return nil, err
	}
	if n > math.MaxInt32 {
		return nil, errors.New("it is larger than any snapshot")
	}
	b := make([]byte, n)
	if n > 0 {
		_, err = f.ReadAt(b, 0)
	}
	return b, err
}

// writeFile writes a file atomically and durably. It calls before ahead of the rename, which an error of before prevents.
func writeFile(d queue.Dir, name string, b []byte, before func() error) error {
	return durable.Replace(durable.OfQueue(d), name+".new", name, func(w io.Writer) error {
		if _, err := w.Write(b); err != nil {
			return err
		}
		return before()
	})
}
