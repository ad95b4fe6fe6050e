//go:build packages

package database_test

import "testing"

// notesCommits stores the setting that each commit of a row of entries has.
const notesCommits = `
CREATE TABLE commits (name text, setting text);
CREATE FUNCTION note_commit() RETURNS trigger LANGUAGE plpgsql AS
	$$BEGIN INSERT INTO commits VALUES (NEW.name, current_setting('synchronous_commit')); RETURN NULL; END$$;
CREATE CONSTRAINT TRIGGER note_commit AFTER INSERT ON entries INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note_commit();
DO $$BEGIN EXECUTE format('ALTER DATABASE %I SET synchronous_commit = off', current_database()); END$$`

// A crash of PostgreSQL must not lose a transaction that Pawl has recorded as done, or whose row of the outbox it has sent.
func TestCommitsAreFlushed(t *testing.T) {
	eachDriver(t, drivers, func(s site) {
		s.exec(notesCommits)
		s.serve()
		s.host()
		for _, job := range []Job{
			{SQL: insert("transact", "true")},
			{SQL: insert("outbox", "set_config('synchronous_commit', 'off', true) <> ''"), Ending: "tell"},
			{SQL: insert("stronger", "set_config('synchronous_commit', 'remote_apply', true) <> ''"), Ending: "tell"},
		} {
			_, err := s.outcome(s.begin("a", "write", job))
			s.must(err)
		}
		s.expect("SELECT string_agg(name || ' ' || setting, ', ' ORDER BY name) FROM commits WHERE name <> 'noted'", "outbox on, stronger remote_apply, transact on")
	})
}
