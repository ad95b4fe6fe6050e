package pawl.spring;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds out whether this thread's transaction has written. Spring does not know that, so it asks Hibernate and the database. Without an answer it says yes. */
final class UncommittedWrites {
  /** By the name of a database: the query whose value is null until the transaction changes or locks a row. */
  private static final Map<String, String> TRANSACTION_IDS = Map.of("PostgreSQL", "SELECT pg_current_xact_id_if_assigned()", "H2", "SELECT TRANSACTION_ID()");

  private UncommittedWrites() {}

  static boolean exist() {
    List<Object> resources = List.copyOf(TransactionSynchronizationManager.getResourceMap().values());
    if (SpringTransactions.HAS_JPA && resources.stream().anyMatch(Jpa::hasUnflushed)) return true;
    List<Connection> connections = resources.stream().filter(ConnectionHolder.class::isInstance).map(ConnectionHolder.class::cast)
        .filter(holder -> holder.getConnectionHandle() != null).map(ConnectionHolder::getConnection).toList();
    return connections.isEmpty() || connections.stream().anyMatch(UncommittedWrites::hasSent);
  }

  private static boolean hasSent(Connection connection) {
    try {
      if (connection.getAutoCommit()) return false;
      String query = TRANSACTION_IDS.get(connection.getMetaData().getDatabaseProductName());
      if (query == null) return true;
      try (var statement = connection.createStatement(); var id = statement.executeQuery(query)) {
        return !id.next() || id.getString(1) != null;
      }
    } catch (SQLException ofFailedTransaction) {
      return true;
    }
  }

  /** Is loaded only if the application has JPA. */
  private static final class Jpa {
    private static final String SESSION = "org.hibernate.Session";

    /** A flush would show the changes too, but would move the errors of constraints to another place in the application. */
    static boolean hasUnflushed(Object resource) {
      if (!(resource instanceof EntityManagerHolder holder) || !holder.isSynchronizedWithTransaction()) return false;
      ClassLoader loader = UncommittedWrites.class.getClassLoader();
      Object session = holder.getEntityManager().getDelegate();
      Class<?> type = ClassUtils.isPresent(SESSION, loader) ? ClassUtils.resolveClassName(SESSION, loader) : null;
      return type == null || !type.isInstance(session) || (Boolean) ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "isDirty"), session);
    }
  }
}
