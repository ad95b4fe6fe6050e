package pawl.spring;

import static org.springframework.transaction.support.TransactionSynchronizationManager.*;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;
import pawl.Database;
import pawl.Retry;

/** Begins and ends Pawl's transactions with Spring's transaction manager, so that JPA, JdbcTemplate and transactional services join them. */
final class SpringTransactions implements Database.Framework {
  static final boolean HAS_JPA = Stream.of("org.springframework.orm.jpa.JpaTransactionManager", "jakarta.persistence.EntityManager")
      .allMatch(name -> ClassUtils.isPresent(name, SpringTransactions.class.getClassLoader()));
  private static final TransactionDefinition NEW = new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
  private static final int MOST_CAUSES = 8;

  /** Stands for one transaction, and learns its end. */
  private static final class Witness implements TransactionSynchronization {
    int status = STATUS_UNKNOWN;
    Connection connection; // null unless the transaction is Pawl's
    Retry unconfirmed;

    static Witness ofCurrent() {
      for (var registered : getSynchronizations()) if (registered instanceof Witness witness) return witness;
      var witness = new Witness();
      registerSynchronization(witness);
      return witness;
    }

    @Override
    public void afterCommit() {
      try {
        if (connection != null) Database.Framework.checkCommit(connection);
      } catch (Retry e) { // thrown here, it would cost the application its own callbacks
        unconfirmed = e;
      }
    }

    @Override
    public void afterCompletion(int status) {
      this.status = status;
    }
  }

  private final ObjectProvider<PlatformTransactionManager> managers;

  SpringTransactions(BeanFactory beans) {
    managers = beans.getBeanProvider(PlatformTransactionManager.class);
  }

  @Override
  public Object current() {
    if (!isActualTransactionActive() || !isSynchronizationActive() || isCurrentTransactionReadOnly()) return null;
    return hasCommitted() || TestTransactions.isCurrent() ? null : Witness.ofCurrent();
  }

  @Override
  public boolean hasWritten() {
    return current() != null && UncommittedWrites.exist();
  }

  /**
   * Spring calls a transaction active while its afterCommit callbacks run, so only the stack shows the commit. A new transaction inside
   * such a callback has its own synchronizations. A TransactionalEventListener runs later, when synchronization has ended.
   */
  private static boolean hasCommitted() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(frames -> frames.anyMatch(
        frame -> frame.getMethodName().equals("afterCommit") && getSynchronizations().stream().anyMatch(frame.getDeclaringClass()::isInstance)));
  }

  @Override
  public Optional<Connection> connection(DataSource source) {
    DataSource target = unwrapped(source);
    return isActualTransactionActive() && hasResource(target) ? Optional.of(DataSourceUtils.getConnection(target)) : Optional.empty();
  }

  @Override
  public <T> T inNewTransaction(DataSource source, Database.Statements<T> code) throws Exception {
    PlatformTransactionManager manager = managerOf(unwrapped(source));
    TransactionStatus transaction = manager.getTransaction(NEW);
    Witness witness;
    T value;
    try {
      witness = Witness.ofCurrent();
      witness.connection = connection(source).orElseThrow(() -> new IllegalStateException(manager + " hides its JDBC connection: give it the JpaDialect of your provider"));
      value = code.run(witness.connection);
    } catch (Exception | Error e) {
      try {
        manager.rollback(transaction);
      } catch (RuntimeException lost) {
        throw e instanceof Retry retry ? retry : new Retry(e);
      }
      throw e;
    }
    try {
      manager.commit(transaction);
    } catch (RuntimeException e) {
      throw needsAnotherTry(e, witness.status) ? new Retry(e) : e;
    }
    if (witness.unconfirmed != null) throw witness.unconfirmed;
    return value;
  }

  /**
   * Reports whether a commit that has thrown is to be tried again, although its error has no SQLSTATE. A callback may throw after the
   * commit, and a pool reports a connection that it has closed in that way. Only JDBC sends the COMMIT, so any other error comes before
   * it, also if Spring calls the outcome unknown. Pawl confirms that by the row of the key.
   */
  private static boolean needsAnotherTry(RuntimeException e, int status) {
    if (status == TransactionSynchronization.STATUS_COMMITTED) return true;
    List<SQLException> ofJdbc = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause).limit(MOST_CAUSES)
        .filter(SQLException.class::isInstance).map(SQLException.class::cast).toList();
    return !ofJdbc.isEmpty() && ofJdbc.stream().allMatch(sql -> sql.getSQLState() == null);
  }

  /** JDBC joins a transaction of JPA, but not the reverse. JdbcTemplate also joins that of a manager that is no bean. */
  private PlatformTransactionManager managerOf(DataSource source) {
    return candidates().filter(manager -> HAS_JPA && manager instanceof JpaTransactionManager jpa && jpa.getDataSource() == source).findFirst()
        .or(() -> candidates().filter(manager -> manager instanceof DataSourceTransactionManager jdbc && jdbc.getDataSource() == source).findFirst())
        .orElseGet(() -> new DataSourceTransactionManager(source));
  }

  /** The primary manager is first. */
  private Stream<PlatformTransactionManager> candidates() {
    return Stream.concat(Stream.ofNullable(managers.getIfUnique()), managers.stream());
  }

  /** Returns the source to which the managers bind their connections. */
  private static DataSource unwrapped(DataSource source) {
    return source instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : source;
  }
}
