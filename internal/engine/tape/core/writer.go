package core

// Writer is one process that reads a log and may write to it. The zero Writer knows nothing of the log.
type Writer struct {
	View         // of all frames before place
	place int64  // of the first frame that is not known
	mine  Tenure // that this process has claimed last, 0: none
	sent  uint64 // number of the newest frame of mine
}

// NewWriter returns the writer of a process that has read the log up to a place.
func NewWriter(v View, place int64) Writer { return Writer{View: v, place: place} }

// Place is that of the first frame that the writer does not know.
func (w *Writer) Place() int64 { return w.place }

// Mine is the tenure that this process has claimed last, 0 if it has claimed none.
func (w *Writer) Mine() Tenure { return w.mine }

// Leader reports whether the tenure of this process stands, by all that it knows.
func (w *Writer) Leader() bool { return w.mine != 0 && w.Tenure == w.mine && !w.Resigned }

// Counted is the number of the newest frame of this process that counts; 0 if its tenure does not stand.
func (w *Writer) Counted() uint64 {
	if w.mine == 0 || w.Tenure != w.mine {
		return 0
	}
	return w.Next - 1
}

// Claim returns the head of a claim, which is to be appended. The claim has no effect if another process has
// claimed since.
func (w *Writer) Claim(random uint64) Head {
	w.mine, w.sent = NewTenure(w.Tenure, random), 0
	return Head{Kind: Claim, Tenure: w.mine, Behind: w.Tenure}
}

// Frame returns the head of the next frame of the leader, which is to be appended behind those before it.
func (w *Writer) Frame(k Kind) Head {
	w.sent++
	return Head{Kind: k, Tenure: w.mine, Number: w.sent}
}

// Read takes the frame at a place into the view: the next one that is not known. Places rise, and need not be
// dense.
func (w *Writer) Read(at int64, h Head) (Verdict, error) {
	verdict, err := w.View.Read(h)
	if err == nil {
		w.place = at + 1
	}
	return verdict, err
}

// Stored is called when a frame of this process is safe at a place. If that is the next place, no other
// process has written, and the frame is known with it. Else the frames from Place on have to be read until
// Settled, since another tenure may have begun among them. A place below 0 is one that nobody knows.
func (w *Writer) Stored(at int64, h Head) error {
	if at != w.place || w.Settled(h) {
		return nil
	}
	_, err := w.Read(at, h)
	return err
}

// Settled reports whether it is known what a frame of this process is worth.
func (w *Writer) Settled(h Head) bool {
	if h.Kind == Claim {
		return w.Tenure != h.Behind
	}
	return w.Tenure != h.Tenure || h.Number < w.Next
}
