package dispatch

import "github.com/pawl-go/pawl/internal/rules/replay"

// This file prepares the values that a replay compares, and shows them in tests.

// Codec decodes the inputs of steps for a replay.
type Codec = replay.Codec

// decoded is replay.Input.Decoded for the codec of the run.
func (r *Run) decoded(in replay.Input) replay.Input {
	codec := r.attempt.e.actor.typ.Codec
	if codec == nil {
		return in
	}
	r.c.mu.Lock()
	hasRoom := r.replay.HasRoomForValues()
	r.c.mu.Unlock()
	return in.Decoded(codec, hasRoom)
}

// NoteFormerEncoding is replay.Run.NoteFormerEncoding. The run keeps former until the attempt ends.
func (r *Run) NoteFormerEncoding(value, former []byte) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.NoteFormerEncoding(value, former)
}

// withValuesInTests adds the values of a difference, which may be empty, to its message if Config.ShowsValues.
func (c *Worker) withValuesInTests(message, values string) string {
	if !c.cfg.ShowsValues || values == "" {
		return message
	}
	return message + ". The values: " + values
}
