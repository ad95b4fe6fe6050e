package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** One attempt of a transaction that is an action. The Go package database explains the protocol. The isolation level may be null. */
record Transaction(DataSource source, String isolation, String key) {
  interface Work<T> {
    T run(KeyRow row) throws Exception;
  }

  /** How often one attempt runs a transaction that conflicts with others. It has certainly not committed, whereas a failed attempt is in doubt. */
  private static final int CONFLICT_RUNS = 10;

  /**
   * Runs work in a transaction that holds the row of the key. An error counts only when a second transaction has found no row,
   * since the code may have committed before it failed. The error is a rejection if the database has sent it, or if the commit has
   * thrown it, as JPA does for an entity that is not valid. After a declared error the second transaction closes the action's key, if an earlier attempt may still commit.
   */
  <T> T attempt(Work<T> work) throws Exception {
    ActionTry own = Context.get().own();
    own.inTransaction = true;
    var worked = new AtomicBoolean();
    var committing = new AtomicBoolean();
    Work<T> noting = row -> { // the second transaction may be the first to find the key closed
      own.foundKeyClosed = key.equals(own.key) && row.state() == KeyRow.State.CLOSED;
      return work.run(row);
    };
    try {
      return runPastConflicts(row -> {
        worked.set(true);
        committing.set(false);
        T value = noting.run(row);
        committing.set(row.loan().refusal == null);
        return value;
      });
    } catch (Exception e) {
      if (e instanceof Retry || e instanceof ActionFault || Network.caused(e) || SqlState.classOf(e) != SqlState.FINAL || Pawl.cancelled()) throw e;
      return confirm(own, noting, e, worked.get() && !SqlState.of(e).isEmpty() || committing.get());
    }
  }

  private <T> T confirm(ActionTry own, Work<T> work, Exception e, boolean rejected) throws Exception {
    boolean closes = own.closesUnless != null && key.equals(own.key)
        && (rejected ? Stream.of(own.closesUnless.split(" ")).noneMatch(SqlState.of(e)::startsWith) : Pawl.isSureRefusal(e));
    var isNew = new AtomicBoolean();
    T value = runPastConflicts(row -> {
      isNew.set(row.state() == KeyRow.State.NEW);
      if (!isNew.get()) return work.run(row);
      if (!closes) {
        own.rolledBack = rejected;
        throw e;
      }
      row.store(null);
      return null;
    });
    if (!isNew.get()) return value;
    own.rolledBack = rejected;
    own.hasClosedKey = true;
    throw e;
  }

  private <T> T runPastConflicts(Work<T> work) throws Exception {
    for (int runs = 1; ; runs++) {
      try {
        return inNewTransaction(connection -> run(connection, work));
      } catch (Retry e) {
        // These errors stand although their rollback has failed. HikariCP closes a connection after any SQLSTATE of the class 08.
        throw e.getCause() instanceof Exception cause && (cause instanceof ActionFault || SqlState.of(cause).equals(SqlState.PROTOCOL_VIOLATION)) ? cause : e;
      } catch (Exception e) {
        if (SqlState.classOf(e) != SqlState.CONFLICT || runs == CONFLICT_RUNS) throw e;
      }
    }
  }

  /** Sends Pawl's first statements. Another database than PostgreSQL rejects them in each attempt, so its error parks the invocation. */
  private KeyRow begin(Connection connection, Loan loan) throws SQLException {
    try {
      if (isolation != null) {
        try (var set = connection.createStatement()) {
          set.execute("SET TRANSACTION ISOLATION LEVEL " + isolation);
        }
      }
      return KeyRow.claim(connection, loan, key);
    } catch (SQLException e) {
      if (Network.caused(e) || SqlState.classOf(e) != SqlState.FINAL || connection.isClosed()) throw e;
      String product = connection.getMetaData().getDatabaseProductName();
      if (product.equals("PostgreSQL")) throw e;
      throw new PawlError("bad_method", "a Database needs PostgreSQL, and its DataSource is of " + product + ": use PostgreSQL, also in tests, "
          + "or write to this database in a plain action that is safe to repeat (" + e.getMessage().lines().findFirst().orElse("") + ")");
    }
  }

  private <T> T run(Connection connection, Work<T> work) throws Exception {
    var loan = new Loan();
    T value = work.run(begin(connection, loan));
    if (loan.refusal != null) throw loan.refusal;
    if (Pawl.cancelled()) throw new Retry("the transaction was stopped before its commit"); // drivers ignore interrupts
    connection.clearWarnings();
    return value;
  }

  private <T> T inNewTransaction(Database.Statements<T> code) throws Exception {
    var framework = OpenTransactions.framework;
    if (framework != null) return framework.inNewTransaction(source, code);
    try (Connection connection = source.getConnection()) {
      return commitOrRollBack(connection, code);
    }
  }

  /** Reports whether a commit was canceled while it waited for a replica. That warning has no code of its own, and the server translates its text. */
  static boolean isUnconfirmed(SQLWarning first) {
    return Stream.iterate(first, Objects::nonNull, SQLWarning::getNextWarning).anyMatch(warning -> {
      try {
        Object ofServer = warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
        return "SyncRepWaitForLSN".equals(ofServer.getClass().getMethod("getRoutine").invoke(ofServer));
      } catch (ReflectiveOperationException anotherDriver) {
        return String.valueOf(warning.getMessage()).contains("canceling wait for synchronous replication");
      }
    });
  }

  static <T> T commitOrRollBack(Connection connection, Database.Statements<T> code) throws Exception {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    T value;
    try {
      value = code.run(connection);
      connection.commit();
      Database.Framework.checkCommit(connection);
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
}
