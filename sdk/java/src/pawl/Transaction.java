package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * An open transaction that has locked the row of a key. The Go package database explains the protocol. The row was inserted
 * by this transaction, or was found with a result, which may be null.
 */
record Transaction(Connection connection, String key, boolean inserted, String result, String xid) {
  interface Work<T> {
    T run(Transaction row) throws Exception;
  }

  private static final String CLAIM_KEY = """
      INSERT INTO pawl_transactions AS t (key, invocation, root) VALUES (?, ?, ?) ON CONFLICT (key) DO UPDATE SET root = t.root
      RETURNING created = now() AND result IS NULL, result, pg_current_xact_id()::text""";
  private static final String STORE_RESULT = "UPDATE pawl_transactions SET result = ? WHERE key = ? AND pg_current_xact_id()::text = ?";

  /** How often one try runs a transaction that conflicts with others. It has certainly not committed, whereas a failed try is in doubt. */
  private static final int CONFLICT_RUNS = 10;

  // Codes of PostgreSQL (SQLSTATE): a serialization failure or a deadlock; and all errors that a later try may not have.
  private static final Pattern CONFLICT = Pattern.compile("40001|40P01");
  private static final Pattern TRANSIENT = Pattern.compile("(08|40|53|57|58)...|25006|25P03|25P04|55P03");
  private static final String UNDEFINED_TABLE = "42P01";

  /** Makes one try of an action: it runs work in a transaction that holds the row of a key. The isolation level may be null. */
  static <T> T attempt(DataSource source, String isolation, String key, Work<T> work) throws Exception {
    for (int runs = 1; ; runs++) {
      try {
        return inNewTransaction(source, connection -> run(connection, isolation, key, work));
      } catch (Exception e) {
        String state = stateOf(e);
        if (!CONFLICT.matcher(state).matches() || runs == CONFLICT_RUNS) throw TRANSIENT.matcher(state).matches() ? new Retry(e) : e;
      }
    }
  }

  private static <T> T run(Connection connection, String isolation, String key, Work<T> work) throws Exception {
    if (isolation != null) {
      try (var set = connection.createStatement()) {
        set.execute("SET TRANSACTION ISOLATION LEVEL " + isolation);
      }
    }
    T value = work.run(claim(connection, key));
    if (Pawl.cancelled()) throw new Retry("the transaction was stopped before its commit"); // drivers ignore interrupts
    return value;
  }

  private static <T> T inNewTransaction(DataSource source, Database.Statements<T> code) throws Exception {
    var framework = OpenTransactions.framework;
    if (framework != null) return framework.inNewTransaction(source, code);
    try (Connection connection = source.getConnection()) {
      return commitOrRollBack(connection, code);
    }
  }

  private static <T> T commitOrRollBack(Connection connection, Database.Statements<T> code) throws Exception {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    T value;
    try {
      value = code.run(connection);
      connection.commit();
    } catch (Exception | Error e) {
      try {
        connection.rollback();
        connection.setAutoCommit(autoCommit);
      } catch (SQLException lost) {
        throw e instanceof Retry retry ? retry : new Retry(e);
      }
      throw e;
    }
    connection.setAutoCommit(autoCommit);
    return value;
  }

  private static Transaction claim(Connection connection, String key) throws SQLException {
    Message run = Context.get().run().message;
    try (var claim = connection.prepareStatement(CLAIM_KEY)) {
      claim.setString(1, key);
      claim.setString(2, run.text("inv"));
      claim.setString(3, run.text(run.has("root") ? "root" : "inv"));
      var row = claim.executeQuery();
      row.next();
      return new Transaction(connection, key, row.getBoolean(1), row.getString(2), row.getString(3));
    } catch (SQLException e) {
      if (UNDEFINED_TABLE.equals(e.getSQLState())) throw new PawlError("bad_method", "create the table pawl_transactions, with pawl database create: " + e.getMessage());
      throw e;
    }
  }

  /** Returns the result that an earlier try has committed. */
  Json found() {
    if (result == null) throw new PawlError("bad_method", "the key of the transaction is closed: its undo has run, or its code has committed by itself");
    return Recorded.parse(result);
  }

  void store(String text) throws SQLException {
    try (var store = connection.prepareStatement(STORE_RESULT)) {
      store.setString(1, text);
      store.setString(2, key);
      store.setString(3, xid);
      if (store.executeUpdate() == 0) throw new PawlError("bad_method", "the code of the transaction has committed or rolled back: leave that to Pawl");
    }
  }

  /** Returns the SQLSTATE of an error or of one of its causes, or "". Libraries wrap an SQLException in their own classes. */
  private static String stateOf(Throwable e) {
    return Stream.iterate(e, cause -> cause != null && !(cause instanceof Failure || cause instanceof Retry), Throwable::getCause).limit(8)
        .map(cause -> cause instanceof SQLException sql ? sql.getSQLState() : null).filter(Objects::nonNull).findFirst().orElse("");
  }
}
