package flow

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/release"
)

// ErrNewer is the cause of the error for data of a later format.
var ErrNewer = errors.New("the data is newer than this program")

// Writer identifies the Pawl that has written a checkpoint, a backup, or the records from an op format on. Their decoders skip
// unknown fields, so an older build would open them and lose a part.
type Writer struct {
	Format  uint64 // of the data
	Release string
	// Shard and Shards are set in the copy of an application with two or more shards, which has a part for each.
	Shard, Shards int
}

// MarkerWriter is the field for it in the marker of a checkpoint. It is written first.
const MarkerWriter = 100

// ThisWriter identifies this build.
var ThisWriter = Writer{Format: record.Format, Release: release.Version()}

// adoptFormat raises the format of the data to that of an encoded Writer. It returns the errors of checkWriter.
func (f *Flow) adoptFormat(encoded []byte) error {
	b, _ := decodeWriter(encoded)
	f.RaiseFormat(int(b.Format))
	return checkWriter(encoded)
}

// Encode returns the stored form of the writer.
func (b Writer) Encode() []byte {
	encoded := record.PutString(record.PutUint(nil, 1, b.Format), 2, b.Release)
	return record.PutUint(record.PutUint(encoded, 3, uint64(b.Shard)), 4, uint64(b.Shards))
}

// decodeWriter undoes Encode. It returns an error if the writer has a newer format than this one reads.
func decodeWriter(encoded []byte) (b Writer, _ error) {
	d := record.Decoder{Rest: encoded}
	for d.Next() {
		switch d.Field {
		case 1:
			b.Format = d.Num
		case 2:
			b.Release = string(d.Body)
		case 3:
			b.Shard = int(d.Num)
		case 4:
			b.Shards = int(d.Num)
		}
	}
	if b.Format > ThisWriter.Format {
		return b, b.refuse()
	}
	return b, d.Err
}

// checkWriter is decodeWriter for the data of one log.
func checkWriter(encoded []byte) error {
	b, err := decodeWriter(encoded)
	if b.Shards > 1 && err == nil {
		return fmt.Errorf("the copy has %d shards: restore it into PostgreSQL or Kafka with shards=%[1]d, or with a multiple of that", b.Shards)
	}
	return err
}

// CheckCopy is checkWriter for the first record of a backup.
func CheckCopy(first []byte) error {
	if op := (record.Decoder{Rest: first}); op.Next() && op.Field == record.OpImported {
		for d := (record.Decoder{Rest: op.Body}); d.Next(); {
			if d.Field == 2 {
				return checkWriter(d.Body)
			}
		}
	}
	return nil
}

// UnknownOp is the error for a kind of op that this build lacks.
func UnknownOp(op protowire.Number) error {
	return Writer{Format: uint64(op), Release: "of a later release"}.refuse()
}

func (b Writer) refuse() error {
	return fmt.Errorf("%w: Pawl %s wrote format %d, and Pawl %s reads up to format %d; run the newer release, or restore a backup from before the upgrade",
		ErrNewer, b.Release, b.Format, ThisWriter.Release, ThisWriter.Format)
}
