package record

// Formats 45 to 47 wrote substitutes: ops of the kinds loaded, settled and imported that only release 0.7 was to apply.

// fieldSubstitute marks a substitute.
const fieldSubstitute = 99

// NextOp is Next for the ops of a record. It skips guards and substitutes.
func (d *Decoder) NextOp() bool {
	for d.Next() {
		maySubstitute := d.Field == OpLoaded || d.Field == OpSettled || d.Field == OpImported
		if !IsGuard(d.Field) && (!maySubstitute || !isSubstitute(d.Body)) {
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
