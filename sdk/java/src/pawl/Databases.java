package pawl;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;

/** The databases of this process, in which an erasure removes the results of transactions. */
final class Databases {
  private static final Set<DataSource> SOURCES = Collections.newSetFromMap(new WeakHashMap<>());

  private Databases() {}

  static synchronized void add(DataSource source) {
    SOURCES.add(source);
  }

  static synchronized List<DataSource> all() {
    return List.copyOf(SOURCES);
  }

  /** Returns the answer to the op erase. */
  static Message eraseResults(Message m) {
    var answer = Message.of("erased").with("run", m.number("run"));
    int databases = 0;
    try {
      for (DataSource source : all()) {
        if (hasErased(source, m.text("text"))) databases++;
      }
      return answer.with("databases", databases);
    } catch (Exception e) {
      String why = e.toString();
      return answer.with("error", new Message().with("message", why.substring(0, Math.min(why.length(), 500))));
    }
  }

  /** Returns false for a source in which no transaction can run. */
  private static boolean hasErased(DataSource source, String statement) throws Exception {
    try (Connection connection = source.getConnection()) {
      return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL") && Transaction.commitOrRollBack(connection, tx -> {
        try (var erasing = tx.createStatement()) {
          erasing.execute(statement);
        }
        return true;
      });
    } catch (SQLException e) {
      if (e.getSQLState() == null && String.valueOf(e.getMessage()).contains("has been closed")) return false; // as HikariCP says it
      throw e;
    }
  }
}
