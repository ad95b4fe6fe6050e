package tape

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// A frame is a header of fixed length and a body:
//
//	"pw" | checksum 4 | version 1 | kind 1 | tenure 8 | number 8 | behind or first 8 | time 8 | total 4 | offset 4 | body
//
// The checksum is the CRC-32C of everything after it, in every version; it tells frames from the records of other
// programs. The body of a claim says how to reach the leader. That of entries has whole entries, each behind its length;
// or, if total is not 0, a part of a single entry of that length, from offset on. encrypt.go has the encrypted form.
const (
	frameVersion = 1
	headerSize   = 2 + 4 + 1 + 1 + 8 + 8 + 8 + 8 + 4 + 4
)

// frame is a decoded frame.
type frame struct {
	core.Head
	first         queue.Index // of the entries
	made          time.Time
	total, offset uint32
	wrappedKey    []byte // nil unless the frame is encrypted
	body          []byte // sealed if there is a wrappedKey, until unseal
}

var errFrame = errors.New("it is not a record of this engine")

// put writes the header in front of the body.
func (f *frame) put(b []byte) {
	third := uint64(f.first)
	if f.Kind == core.Claim {
		third = uint64(f.Behind)
	}
	b[0], b[1], b[6], b[7] = 'p', 'w', frameVersion, byte(f.Kind)
	binary.BigEndian.PutUint64(b[8:], uint64(f.Tenure))
	binary.BigEndian.PutUint64(b[16:], f.Number)
	binary.BigEndian.PutUint64(b[24:], third)
	binary.BigEndian.PutUint64(b[32:], uint64(f.made.UnixMilli()))
	binary.BigEndian.PutUint32(b[40:], f.total)
	binary.BigEndian.PutUint32(b[44:], f.offset)
	binary.BigEndian.PutUint32(b[2:], checksum(b))
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(b []byte) uint32 { return crc32.Checksum(b[6:], castagnoli) }

func (f *frame) encode() []byte {
	b := append(make([]byte, headerSize, headerSize+len(f.body)), f.body...)
	f.put(b)
	return b
}

// VersionError reports a frame of another version of Pawl.
type VersionError struct{ Version byte }

func (e *VersionError) Error() string {
	return fmt.Sprintf("the log has records of format %d, and this program reads formats up to %d: use a newer Pawl here", e.Version, encryptedVersion)
}

// decodeFrame decodes a frame. The body refers to b.
func decodeFrame(b []byte) (frame, error) {
	switch {
	case len(b) < headerSize || b[0] != 'p' || b[1] != 'w' || binary.BigEndian.Uint32(b[2:]) != checksum(b):
		return frame{}, errFrame
	case b[6] != frameVersion && b[6] != encryptedVersion:
		return frame{}, &VersionError{b[6]}
	case b[6] == encryptedVersion && len(b) < sealedAt:
		return frame{}, errFrame
	}
	f := frame{
		Head:   core.Head{Kind: core.Kind(b[7]), Tenure: core.Tenure(binary.BigEndian.Uint64(b[8:])), Number: binary.BigEndian.Uint64(b[16:])},
		made:   time.UnixMilli(int64(binary.BigEndian.Uint64(b[32:]))),
		total:  binary.BigEndian.Uint32(b[40:]),
		offset: binary.BigEndian.Uint32(b[44:]),
		body:   b[headerSize:],
	}
	if b[6] == encryptedVersion {
		f.wrappedKey, f.body = b[headerSize:sealedAt], b[sealedAt:]
	}
	third := binary.BigEndian.Uint64(b[24:])
	switch f.Kind {
	case core.Claim:
		f.Behind = core.Tenure(third)
	case core.Entries:
		f.first = queue.Index(third)
	case core.Sign, core.Resign:
	default:
		return frame{}, errFrame
	}
	if f.Tenure == 0 || (f.Kind == core.Claim) != (f.Number == 0) {
		return frame{}, errFrame
	}
	return f, nil
}

// appendEntry appends an entry behind its length.
func appendEntry(b []byte, parts ...[]byte) []byte {
	b = binary.AppendUvarint(b, uint64(queue.Size(parts)))
	for _, p := range parts {
		b = append(b, p...)
	}
	return b
}

// cutEntry returns the first entry of b, and the rest.
func cutEntry(b []byte) (p, rest []byte, ok bool) {
	n, k := binary.Uvarint(b)
	if k <= 0 || n > uint64(len(b)-k) {
		return nil, nil, false
	}
	return b[k : k+int(n)], b[k+int(n):], true
}

// countEntries returns the number of entries in b.
func countEntries(b []byte) (n int, err error) {
	for len(b) > 0 {
		_, rest, ok := cutEntry(b)
		if !ok {
			return 0, errFrame
		}
		n, b = n+1, rest
	}
	return n, nil
}
