package tape

import "context"

// Tape is a log in the care of another system, such as a partition of Kafka. Any process may append to it at
// any time; readers decide which frames count (package core).
type Tape interface {
	// Append hands a frame over, behind those that were handed over before, and waits for room at most. Done is called
	// in the same order: with the place of the frame once it is safe, or below 0 if the place is not known; or
	// with an error, after which this Tape appends nothing any more. The frame is not changed afterwards.
	Append(frame []byte, done func(at int64, err error))
	// Read returns some of the frames from a place on, and waits for the first. Places rise and need not be
	// dense. The error matches ErrTrimmed if frames from the place on were removed, and ErrLost if the log ends
	// before the place. It may return a frame that is not safe yet; a safe frame makes all before it safe.
	Read(ctx context.Context, from int64) ([]Frame, error)
	// ReadSome is Read for about a number of bytes, and one frame at least.
	ReadSome(ctx context.Context, from int64, bytes int) ([]Frame, error)
	// Ends returns the place of the oldest frame, and the place behind the newest one.
	Ends(ctx context.Context) (first, next int64, err error)
	// Trim removes the frames before a place. The system may do so later, or keep some.
	Trim(ctx context.Context, before int64) error
	Close() error
}

// Frame is what was appended at once.
type Frame struct {
	At   int64 // its place
	Data []byte
}
