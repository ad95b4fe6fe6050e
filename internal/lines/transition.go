package lines

// abilities are sent in the engine's hello for as long as one of the three SDKs reads them.
var abilities = []string{
	"need", "retries", "limit_runs", "overlap", "schedules", "live", "cancel", "console", "offers", "events", "decode", "delegate_undo", "operate", "rehearse",
	"workflows", "replay", "ahead", "dry_pass", "declare", "agent_runs", "waivers", "races", "finally", "progress", "undone_progress", "replies", "requests",
	"new_run", "own_runs", "edition", "endings", "patience", "tries", "unknown_fields", "try_token", "clear_state", "machine_clock",
}

// Abilities returns that list, for sdk/conform.
func Abilities() []string { return abilities }
