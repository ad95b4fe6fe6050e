package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Makes a tell a part of a transaction in your own PostgreSQL. The engine relays the rows if it has {@link Options#outbox}. */
public final class Outbox {
  private static final String INSERT = "INSERT INTO pawl_outbox (type, id, method, input, labels) VALUES (?, ?, ?, ?::json, ?::json)";

  private Outbox() {}

  /** Tells a method if, and only if, the open transaction of this connection commits. It inserts a row, and needs no engine. */
  public static void tell(Connection tx, Target<?, ?> target) throws SQLException {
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
