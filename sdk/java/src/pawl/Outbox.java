package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Makes a tell a part of a transaction in your own PostgreSQL. The engine relays the rows if it has {@link Options#outbox}. */
public final class Outbox {
  private static final String INSERT =
      "INSERT INTO pawl_outbox (type, id, method, input, labels) SELECT ?, ?, ?, ?::json, ?::json FROM set_config('pawl.sender', ?, true)";

  private Outbox() {}

  /**
   * Tells a method if, and only if, the open transaction of this connection commits. It inserts a row, and needs no engine. A
   * connection in auto-commit mode is refused.
   */
  public static void tell(Connection tx, Target<?, ?> target) throws SQLException {
    add(tx, Row.of(target));
  }

  /** Is {@link Ref#offer} as a part of the open transaction. To start a workflow with the offer, also tell its run. */
  public static void offer(Connection tx, Ref<?> actor, String name, Object value, String key) throws SQLException {
    add(tx, Row.ofOffer(actor, name, value, key));
  }

  /** Is {@link Target#offerOrStartNext} as a part of the open transaction. */
  public static void offerOrStartNext(Connection tx, Target<?, ?> run, String name, Object value, String key) throws SQLException {
    add(tx, Row.ofNextRun(run, name, value, key));
  }

  /** Is {@link Ref#cancelRunOrWait} as a part of the open transaction. */
  public static void cancel(Connection tx, Ref<? extends Workflow> run, String reason) throws SQLException {
    add(tx, Row.ofCancel(run, reason));
  }

  private static void add(Connection tx, Row row) throws SQLException {
    if (tx.getAutoCommit()) {
      var error = Misuse.refused(new PawlError("bad_method", "the outbox has a connection in auto-commit mode, so a rollback would not undo the tell: "
          + "pass the connection of your transaction, after setAutoCommit(false), or in Spring pass the Database"));
      if (row.type.has(Rule.MISUSE_IS_ERROR) || App.exploring != null) throw error;
    }
    insert(tx, row);
  }

  /**
   * Is a tell in the transaction that Spring has open on this thread, as in a {@code @Transactional} method. It throws a PawlError
   * without such a transaction. An SQLException comes in an IllegalStateException, for which Spring rolls back.
   */
  public static void tell(Database database, Target<?, ?> target) {
    add(database, Row.of(target));
  }

  /** Is an offer in the transaction that Spring has open on this thread. */
  public static void offer(Database database, Ref<?> actor, String name, Object value, String key) {
    add(database, Row.ofOffer(actor, name, value, key));
  }

  /** Is {@link Target#offerOrStartNext} in the transaction that Spring has open on this thread. */
  public static void offerOrStartNext(Database database, Target<?, ?> run, String name, Object value, String key) {
    add(database, Row.ofNextRun(run, name, value, key));
  }

  /** Is {@link Ref#cancelRunOrWait} in the transaction that Spring has open on this thread. */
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

  private record Row(ActorType type, List<String> to, String method, Json input, Map<String, String> labels) {
    static Row of(Target<?, ?> target) {
      if (target.within != null) throw new IllegalArgumentException("a tell in the outbox can have no deadline");
      Message m = target.members;
      return new Row(target.method.owner(), m.get("to"), m.text("method"), m.get("input"), Objects.requireNonNullElse(Context.get().labels(), Map.of()));
    }

    static Row ofOffer(Ref<?> actor, String name, Object value, String key) {
      return new Row(actor.actorType(), actor.to(), "@offer", Codec.loose("the event", value), Map.of("name", name, "key", Objects.requireNonNullElse(key, "")));
    }

    static Row ofNextRun(Target<?, ?> run, String name, Object value, String key) {
      Message start = run.startOfOffer("offerOrStartNext");
      String input = start.has("input") ? Recorded.text(start.get("input")) : "";
      var labels = Map.of("name", name, "key", Objects.requireNonNullElse(key, ""), "input", input);
      return new Row(run.method.owner(), start.get("to"), "@offer_next_run", Codec.loose("the event", value), labels);
    }

    static Row ofCancel(Ref<?> run, String reason) {
      return new Row(run.actorType(), run.to(), "@cancel", Json.of(Objects.requireNonNullElse(reason, "")), Map.of());
    }
  }

  private static void insert(Connection tx, Row row) throws SQLException {
    try (var insert = tx.prepareStatement(INSERT)) {
      insert.setString(1, row.to.get(0));
      insert.setString(2, row.to.get(1));
      insert.setString(3, row.method);
      insert.setString(4, row.input == null ? null : Recorded.text(row.input));
      insert.setString(5, Json.of(row.labels).text());
      insert.setString(6, System.getenv().getOrDefault("PAWL_APP", ""));
      insert.executeUpdate();
    }
  }
}
