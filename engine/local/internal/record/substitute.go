package record

// A substitute is an op that only release 0.7 applies. The substitutes of a record bring that release to the state which later
// releases reach by a field that 0.7 skips, so the field needs no new format.

// fieldSubstitute marks a substitute.
const fieldSubstitute = 99

// Substitutes adds the ops of another encoder as substitutes. They are of the kinds loaded, settled and imported.
func (w *Encoder) Substitutes(ops *Encoder) {
	for d := (Decoder{Rest: ops.Whole()}); d.Next(); {
		at := w.Open(d.Field)
		w.Buf = append(w.Buf, d.Body...)
		w.Flag(fieldSubstitute, true)
		w.Shut(at)
	}
}

// NextOp is Next for the ops of a record. It skips substitutes.
func (d *Decoder) NextOp() bool {
	for d.Next() {
		if d.Field != OpLoaded && d.Field != OpSettled && d.Field != OpImported || !isSubstitute(d.Body) {
			return true
		}
	}
	return false
}

func isSubstitute(op []byte) bool {
	for d := (Decoder{Rest: op}); d.Next(); {
		if d.Field == fieldSubstitute {
			return true
		}
	}
	return false
}
