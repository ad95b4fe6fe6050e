package pawl

// noteFormerEncoding lets a replay recognize the input or the subject of a step that was recorded with Go 1.26.
func noteFormerEncoding[T any](o *origin, value []byte, v T) {
	if run := o.run(); run != nil {
		if former := o.app.values.FormerEncoding(value, v); former != nil {
			run.NoteFormerEncoding(value, former)
		}
	}
}
