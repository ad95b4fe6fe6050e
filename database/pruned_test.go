//go:build packages

package database_test

const mayBePruned = "may have been pruned"

// prunes are the cases in which rows are deleted between a transaction and its undo, as by the command of an earlier release.
var prunes = []testCase{
	{"a revert parks if a recorded transaction has lost its key, also in a released table", func(s site) {
		s.exec("ALTER TABLE pawl_transactions_pruned RENAME TO absent; ALTER TABLE pawl_transactions DISABLE TRIGGER note_pruned")
		undo := s.holdUndo(Job{SQL: insert("x", "true"), Ending: "fail"})
		s.pruneAndRestore(undo)
		s.exec("ALTER TABLE absent RENAME TO pawl_transactions_pruned; ALTER TABLE pawl_transactions ENABLE TRIGGER note_pruned")
	}},
	{"a revert parks if a transaction in doubt may have lost its key", func(s site) {
		s.proxy.lose(commitAnswer, 0, false)
		s.pruneAndRestore(s.holdUndo(Job{SQL: insert("x", "true"), Attempts: 1}))
	}},
	{"a revert closes a missing key after the prune of its owner, and in a released table", func(s site) {
		s.writes(Job{SQL: insert("x", "true")})
		s.exec("ALTER TABLE pawl_transactions_pruned RENAME TO absent")
		s.proxy.lose("a notice", 0, false)
		s.fails(Job{SQL: insert("x", "notice()"), Attempts: 1}, "give up")
		s.exec("ALTER TABLE absent RENAME TO pawl_transactions_pruned; UPDATE pawl_transactions_pruned SET until = '-infinity'")
		s.pawl("database", "prune", s.url, "--engine", s.data, "--older=1ms")
		s.expect("SELECT count(*) FROM pawl_transactions WHERE result IS NOT NULL", "0")
		s.expect("SELECT count(*) FROM pawl_transactions_pruned WHERE until > '-infinity'", "0")
		s.expect(takenBack, "")
	}},
}

// A violated constraint parks an undo. Other errors would be retried.
const (
	rejectUndos = "ALTER TABLE taken_back ADD CONSTRAINT closed CHECK (false) NOT VALID"
	acceptUndos = "ALTER TABLE taken_back DROP CONSTRAINT closed"
)

// holdUndo runs a job that commits and fails, and returns its undo, which is parked before it has had an effect.
func (s site) holdUndo(job Job) string {
	s.exec(rejectUndos)
	defer s.exec(acceptUndos)
	s.begin("a", "write", job)
	return s.parked("") // each ORM has its own words for the violation
}

// pruneAndRestore requires that an undo parks without its key, and takes the transaction back when an operator has inserted that.
func (s site) pruneAndRestore(undo string) {
	s.exec("CREATE TABLE saved AS TABLE pawl_transactions; DELETE FROM pawl_transactions")
	s.resume(undo)
	undo = s.parked(mayBePruned)
	s.exec("INSERT INTO pawl_transactions TABLE saved; DROP TABLE saved")
	s.resume(undo)
	s.settle()
	s.expect(rows, "")
	s.expect(takenBack, "1")
}

// skipKeepingKeys skips an invocation, which sends its undos.
func (s site) skipKeepingKeys(id string) {
	_, err := s.app.Skip(s.Context(), id)
	s.must(err)
}
