package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;

/** The row of a key, as the open transaction has found and locked it. The Go package database explains the states and the statements. */
record KeyRow(Connection connection, Loan loan, String key, State state, String result, String xid, String role, String searchPath) {
  enum State { NEW, COMMITTED, CLOSED, OPEN }

  private static final String CLAIM_KEY = """
      INSERT INTO pawl_transactions AS t (key, invocation, root, result)
      SELECT ?::text, ?::text, ?::text, 'open' FROM set_config('pawl.owner', ?, true),
      set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes,
      set_config('client_min_messages', replace(current_setting('client_min_messages'), 'error', 'warning'), true) AS warns
      ON CONFLICT (key) DO UPDATE SET root = t.root
      RETURNING CASE WHEN result IS NULL THEN 'closed' WHEN result <> 'open' THEN 'committed' WHEN created = now() THEN 'new' ELSE 'open' END,
      result, pg_current_xact_id()::text, current_setting('role'), current_setting('search_path')""";
  private static final String SWAP_SETTINGS = """
      SELECT current_setting('role'), current_setting('search_path'), set_config('role', ?, true) || set_config('search_path', ?, true)
      WHERE pg_current_xact_id()::text = ?""";
  private static final String STORE_RESULT =
      "UPDATE pawl_transactions SET result = ? WHERE key = ? RETURNING set_config('role', ?, true) || set_config('search_path', ?, true)";
  private static final String NOTES_PRUNED = "SELECT WHERE to_regclass('pawl_transactions_pruned') IS NOT NULL";
  private static final String PRUNED_SINCE = "SELECT FROM pawl_transactions_pruned WHERE owner IN ('', ?) AND until >= ?::text::timestamptz";

  /** Inserts or locks a row. It throws an ActionFault for a row that is open. */
  static KeyRow claim(Connection connection, Loan loan, String id) throws SQLException {
    Message run = Context.get().run().message;
    String key = run.has("prefix") ? run.text("prefix") + id : id;
    try {
      String[] found = firstRow(connection, CLAIM_KEY, key, run.text("inv"), run.text(run.has("root") ? "root" : "inv"), ownerOf(run));
      var row = new KeyRow(connection, loan, key, State.valueOf(found[0].toUpperCase(Locale.ROOT)), found[1], found[2], found[3], found[4]);
      if (row.state == State.OPEN) throw row.endedByCode();
      return row;
    } catch (SQLException e) {
      if (!SqlState.of(e).equals(SqlState.UNDEFINED_TABLE)) throw e;
      throw new PawlError("bad_method", "create the table pawl_transactions, with pawl database create: " + e.getMessage());
    }
  }

  /** Claims another key in the same transaction. */
  KeyRow claim(String other) throws SQLException {
    return claim(connection, loan, other);
  }

  /** For the new row of an undo's transaction: throws unless the missing row means that the transaction has not committed. */
  void checkNotPruned() throws SQLException {
    Message run = Context.get().run().message;
    String since = run.has("since") ? run.text("since") : "-infinity";
    if (run.has("committed") || firstRow(connection, NOTES_PRUNED) != null && firstRow(connection, PRUNED_SINCE, ownerOf(run), since) != null) {
      throw new ActionFault("the key " + key + " is missing from pawl_transactions, and may have been pruned: "
          + "insert it with the result of its transaction, or with NULL if that has not committed, and resume the undo");
    }
  }

  private static String ownerOf(Message run) {
    return run.has("owner") ? run.text("owner") : "";
  }

  /** Runs the application's code. */
  <T> T run(Database.Statements<T> code) throws Exception {
    return loan.run(connection, code);
  }

  /** Returns the result that an earlier attempt has committed. */
  Json found() {
    if (state == State.CLOSED) throw new PawlError("bad_method", "the key of the transaction is closed: its undo has run");
    if (result.equals("erased")) throw new ActionFault("the transaction has committed, and an erasure has removed its result: erase this invocation too, or skip it");
    return Recorded.parse(result);
  }

  /** Writes the result. With null it closes the key. */
  void store(String text) throws SQLException {
    String[] ofCode = firstRow(connection, SWAP_SETTINGS, role, searchPath, xid);
    if (ofCode == null || firstRow(connection, STORE_RESULT, text, key, ofCode[0], ofCode[1]) == null) throw endedByCode();
  }

  private ActionFault endedByCode() {
    return new ActionFault("the code of the transaction has committed or rolled back: leave that to Pawl. "
        + "Then undo its statements, delete the key " + key + " from pawl_transactions, and resume the invocation");
  }

  /** Returns null if there is no row. */
  private static String[] firstRow(Connection connection, String sql, String... parameters) throws SQLException {
    try (var statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) statement.setString(i + 1, parameters[i]);
      var rows = statement.executeQuery();
      if (!rows.next()) return null;
      var columns = new String[rows.getMetaData().getColumnCount()];
      for (int i = 0; i < columns.length; i++) columns[i] = rows.getString(i + 1);
      return columns;
    }
  }
}
