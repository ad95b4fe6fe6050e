package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Sends work to Pawl as part of a transaction in your own PostgreSQL (the transactional outbox pattern). The work is sent if, and only if,
 * your transaction commits. A direct start would be sent even if you then rolled back.
 *
 * <p>Each method inserts a row into the table {@code pawl_outbox}. The engine delivers the rows if you set {@link Options#outbox}.
 */
public final class Outbox {
  private static final String INSERT = """
      INSERT INTO pawl_outbox (type, id, method, input, labels) SELECT ?, ?, ?, ?::json, ?::json FROM set_config('pawl.sender', ?, true),
      set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes""";

  private Outbox() {}

  /**
   * Sends a one-way request, or starts a workflow, if and only if this connection's open transaction commits. It only inserts a row, so it
   * works while the engine is down. It rejects a connection in auto-commit mode.
   */
  public static void tell(Connection tx, Target<?, ?> target) throws SQLException {
    add(tx, Row.of(target));
  }

  /**
   * Sends an event, like {@link Ref#offer}, if and only if this connection's open transaction commits. To start the workflow together with the
   * event, also call {@link #tell(Connection, Target)}.
   */
  public static void offer(Connection tx, Ref<?> actor, String name, Object value, String key) throws SQLException {
    add(tx, Row.ofOffer(actor, name, value, key));
  }

  /**
   * Sends an event and starts a run if needed, like {@link Target#offerOrStartNext}, if and only if this connection's open transaction
   * commits.
   */
  public static void offerOrStartNext(Connection tx, Target<?, ?> run, String name, Object value, String key) throws SQLException {
    add(tx, Row.ofNextRun(run, name, value, key));
  }

  /** Cancels a run, like {@link Ref#cancelRunOrWait}, if and only if this connection's open transaction commits. */
  public static void cancel(Connection tx, Ref<? extends Workflow> run, String reason) throws SQLException {
    add(tx, Row.ofCancel(run, reason));
  }

  private static void add(Connection tx, Row row) throws SQLException {
    if (tx.getAutoCommit()) {
      throw Misuse.refused(new PawlError("bad_method", "the outbox has a connection in auto-commit mode, so a rollback would not undo the tell: "
          + "pass the connection of your transaction, after setAutoCommit(false), or in Spring pass the Database"));
    }
    insert(tx, row);
  }

  /**
   * Sends a one-way request, or starts a workflow, if and only if the current Spring transaction commits. Call it in a {@code @Transactional}
   * method.
   *
   * @throws PawlError if this thread has no open transaction on the database
   * @throws IllegalStateException if the insert fails. It wraps the SQLException, so that Spring rolls back
   */
  public static void tell(Database database, Target<?, ?> target) {
    add(database, Row.of(target));
  }

  /** Sends an event, like {@link Ref#offer}, if and only if the current Spring transaction commits. See {@link #tell(Database, Target)}. */
  public static void offer(Database database, Ref<?> actor, String name, Object value, String key) {
    add(database, Row.ofOffer(actor, name, value, key));
  }

  /**
   * Sends an event and starts a run if needed, like {@link Target#offerOrStartNext}, if and only if the current Spring transaction commits.
   * See {@link #tell(Database, Target)}.
   */
  public static void offerOrStartNext(Database database, Target<?, ?> run, String name, Object value, String key) {
    add(database, Row.ofNextRun(run, name, value, key));
  }

  /**
   * Cancels a run, like {@link Ref#cancelRunOrWait}, if and only if the current Spring transaction commits. See
   * {@link #tell(Database, Target)}.
   */
  public static void cancel(Database database, Ref<? extends Workflow> run, String reason) {
    add(database, Row.ofCancel(run, reason));
  }

  private static void add(Database database, Row row) {
    Connection tx = Optional.ofNullable(OpenTransactions.framework).flatMap(framework -> framework.connection(database.source)).orElse(null);
    try {
      if (tx == null || tx.getAutoCommit()) {
        throw new PawlError("bad_method", "the outbox needs an open transaction of this Database: tell in a @Transactional method, or pass the connection of your transaction");
      }
      insert(tx, row);
    } catch (SQLException e) {
      throw new IllegalStateException("insert into pawl_outbox: " + e.getMessage(), e);
    }
  }

  private record Row(List<String> to, String method, Json input, Map<String, String> labels) {
    static Row of(Target<?, ?> target) {
      if (target.within != null) throw new IllegalArgumentException("a tell in the outbox can have no deadline");
      Message m = target.members;
      return new Row(m.get("to"), m.text("method"), m.get("input"), Objects.requireNonNullElse(Context.get().labels(), Map.of()));
    }

    static Row ofOffer(Ref<?> actor, String name, Object value, String key) {
      return new Row(actor.to(), "@offer", Codec.loose("the event", value), Map.of("name", name, "key", Objects.requireNonNullElse(key, "")));
    }

    static Row ofNextRun(Target<?, ?> run, String name, Object value, String key) {
      Message start = run.startOfOffer("offerOrStartNext");
      String input = start.has("input") ? Recorded.text(start.get("input")) : "";
      var labels = Map.of("name", name, "key", Objects.requireNonNullElse(key, ""), "input", input);
      return new Row(start.get("to"), "@offer_next_run", Codec.loose("the event", value), labels);
    }

    static Row ofCancel(Ref<?> run, String reason) {
      return new Row(run.to(), "@cancel", Json.of(Objects.requireNonNullElse(reason, "")), Map.of());
    }
  }

  private static void insert(Connection tx, Row row) throws SQLException {
    boolean isInTest = OutboxRows.isInTest();
    try (var insert = tx.prepareStatement(isInTest ? INSERT + OutboxRows.RETURNING_RECEIPT : INSERT)) {
      insert.setString(1, row.to.get(0));
      insert.setString(2, row.to.get(1));
      insert.setString(3, row.method);
      insert.setString(4, row.input == null ? null : Recorded.text(row.input));
      insert.setString(5, Json.of(row.labels).text());
      insert.setString(6, System.getenv().getOrDefault("PAWL_APP", ""));
      if (!isInTest) {
        insert.executeUpdate();
        return;
      }
      var receipt = insert.executeQuery();
      if (receipt != null && receipt.next()) OutboxRows.announce(tx, receipt.getString(1)); // a mock has none
    }
  }
}
