package pawltype

import "time"

// ActorName names an actor by its type and id, or a run by its workflow and id.
type ActorName struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

// String returns "Type/ID".
func (a ActorName) String() string { return a.Type + "/" + a.ID }

// Erasure selects the data to erase. It needs a label or an actor, so the zero value is an error.
type Erasure struct {
	// Labels selects the runs that have all of these labels. An empty key or value is an error.
	Labels map[string]string `json:"labels,omitempty"`
	// Actors names further actors and runs, whatever labels they have.
	Actors []ActorName `json:"actors,omitempty"`
	// DryRun only reports what would be erased.
	DryRun bool `json:"dry_run,omitempty"`
}

// Erased is the result of an [Erasure].
type Erased struct {
	// Invocations counts the runs, calls and undos that were erased.
	Invocations int `json:"invocations"`
	// FilesBy is the time by which a running engine has removed the data from its files on all hosts. It is zero in a dry run, if
	// nothing was selected, and on PostgreSQL or Kafka.
	FilesBy time.Time `json:"files_by,omitzero"`
	// Runs has each id of which a run was erased, children included.
	Runs []ActorName `json:"runs"`
	// Open has those of Runs that had not ended.
	Open []ActorName `json:"open"`
}
