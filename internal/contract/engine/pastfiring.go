package engine

// PastFiring is an item of the report SubjectFirings. It says what a backfill would find for one time of a schedule.
type PastFiring struct {
	HasRun   bool `json:"has_run,omitempty"`  // the backfill would leave that run alone
	Canceled bool `json:"canceled,omitempty"` // that run was canceled after its code had begun
	// Unknown is true if the firing would start, but may have had a run that is purged, or whose Keep is over.
	Unknown bool `json:"unknown,omitempty"`

	IsOpen     bool   `json:"is_open,omitempty"`     // that run has not ended
	StartToken uint64 `json:"start_token,omitempty"` // of that run
}
