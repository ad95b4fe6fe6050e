package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Makes a tell a part of a transaction in your own PostgreSQL. The engine relays the rows if it has {@link Options#outbox}. */
public final class Outbox {
  private static final String INSERT = "INSERT INTO pawl_outbox (type, id, method, input, labels) VALUES (?, ?, ?, ?::json, ?::json)";

  private Outbox() {}

  /**
   * Tells a method if, and only if, the open transaction of this connection commits. It inserts a row, and needs no engine. A
   * connection in auto-commit mode is logged, and refused in an exploration.
   */
  public static void tell(Connection tx, Target<?, ?> target) throws SQLException {
    if (tx.getAutoCommit()) {
      var error = Misuse.refused(new PawlError("bad_method", "the outbox has a connection in auto-commit mode, so no rollback takes the tell back: "
          + "pass the connection of your transaction, after setAutoCommit(false), or in Spring pass the Database"));
      if (App.exploring != null) throw error;
    }
    insert(tx, target);
  }

  /**
   * Is a tell in the transaction that Spring has open on this thread, as in a {@code @Transactional} method. It throws a PawlError
   * without such a transaction. An SQLException comes in an IllegalStateException, for which Spring rolls back.
   */
  public static void tell(Database database, Target<?, ?> target) {
    Connection tx = Optional.ofNullable(OpenTransactions.framework).flatMap(framework -> framework.connection(database.source)).orElse(null);
    try {
      if (tx == null || tx.getAutoCommit()) {
        throw new PawlError("bad_method", "the outbox needs an open transaction of this Database: tell in a @Transactional method, or pass the connection of your transaction");
      }
      insert(tx, target);
    } catch (SQLException e) {
      throw new IllegalStateException("insert into pawl_outbox: " + e.getMessage(), e);
    }
  }

  private static void insert(Connection tx, Target<?, ?> target) throws SQLException {
    if (target.within != null) throw new IllegalArgumentException("a tell in the outbox can have no deadline");
    List<String> to = target.members.get("to");
    Json input = target.members.get("input");
    try (var insert = tx.prepareStatement(INSERT)) {
      insert.setString(1, to.get(0));
      insert.setString(2, to.get(1));
      insert.setString(3, target.members.text("method"));
      insert.setString(4, input == null ? null : Recorded.text(input));
      insert.setString(5, Json.of(Objects.requireNonNullElse(Context.get().labels(), Map.of())).text());
      insert.executeUpdate();
    }
  }
}
