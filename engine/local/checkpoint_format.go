package local

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/release"
)

var errNewer = errors.New("the data are newer than this program")

// writer identifies the Pawl that has written a checkpoint or a backup. Their decoders skip
// unknown fields, so an older build would open them and lose a part.
type writer struct {
	format  uint64
	release string
}

// markerWriter is the field for it in the marker of a checkpoint. It is written first.
const markerWriter = 100

var thisWriter = writer{uint64(Format), release.Version()}

func (b writer) encode() []byte {
	return record.PutString(record.PutUint(nil, 1, b.format), 2, b.release)
}

// checkWriter returns an error if the encoded writer has a newer format than this one reads.
func checkWriter(encoded []byte) error {
	var b writer
	d := record.Decoder{Rest: encoded}
	for d.Next() {
		switch d.Field {
		case 1:
			b.format = d.Num
		case 2:
			b.release = string(d.Body)
		}
	}
	if b.format > thisWriter.format {
		return b.refuse()
	}
	return d.Err
}

// checkCopy is checkWriter for the first record of a backup.
func checkCopy(first []byte) error {
	if op := (record.Decoder{Rest: first}); op.Next() && op.Field == record.OpImported {
		for d := (record.Decoder{Rest: op.Body}); d.Next(); {
			if d.Field == 2 {
				return checkWriter(d.Body)
			}
		}
	}
	return nil
}

// unknownOp is the error for a kind of op that this build lacks.
func unknownOp(op protowire.Number) error { return writer{uint64(op), "of a later release"}.refuse() }

func (b writer) refuse() error {
	return fmt.Errorf("%w: Pawl %s wrote format %d, and Pawl %s reads up to format %d; run the newer release, or restore a backup from before the upgrade",
		errNewer, b.release, b.format, thisWriter.release, thisWriter.format)
}

// Format is the newest kind of op that this version writes. A process does not take over a shared journal from
// a keeper with a higher one.
const Format = int(record.Newest)
