package pawl;

import java.io.Serializable;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;

/**
 * Runs a transaction in your own PostgreSQL as an action that commits exactly once, even if Pawl retries it:
 * {@code new Database(dataSource).transact(...)}. In a plain action, a crash just after the commit would run the statements again.
 *
 * <p>The database needs the table {@code pawl_transactions}, whose definition {@code pawl database schema} prints. A Database is immutable,
 * and safe for concurrent use.
 */
public final class Database {
  /**
   * The code of a transaction. Do not commit, roll back or close the connection: Pawl does that. The connection stops working when this code
   * returns.
   */
  public interface Statements<T> {
    T run(Connection tx) throws Exception;
  }

  /** The code of a transaction that has no result. The rules of {@link Statements} apply. */
  public interface VoidStatements extends Serializable {
    void run(Connection tx) throws Exception;
  }

  /** The code of a transaction that takes an input. The rules of {@link Statements} apply. */
  public interface StatementsOn<I, T> {
    T run(Connection tx, I input) throws Exception;
  }

  /** The code of a transaction that takes an input and has no result. The rules of {@link Statements} apply. */
  public interface VoidStatementsOn<I> extends Serializable {
    void run(Connection tx, I input) throws Exception;
  }

  /** The code that undoes a committed transaction, for {@link #revert}. It gets the result of that transaction. */
  public interface Reversal<T> extends Serializable {
    void run(Connection tx, T result) throws Exception;
  }

  /**
   * Connects Pawl to a framework that binds transactions to threads. The Spring Boot starter has an implementation, so you need this interface
   * only for another framework. Install it with {@link #use}.
   */
  public interface Framework {
    /**
     * Runs code in a new transaction, which the framework's own statements on this thread must join. It must return only after the commit, and
     * roll back after any exception. It must throw a {@link Retry} if the connection failed, or if an exception occurs after the commit.
     */
    <T> T inNewTransaction(DataSource source, Statements<T> code) throws Exception;

    /** Returns the connection of this thread's open transaction on a data source, or empty if there is none. Pawl does not close it. */
    Optional<Connection> connection(DataSource source);

    /**
     * Returns an object that identifies this thread's open transaction. It returns null unless there is a transaction that can write and can
     * still be rolled back.
     */
    Object current();

    /** Reports whether this thread's open transaction has written, or may have. Pawl then refuses to start work, which a rollback would not undo. */
    default boolean hasWritten() {
      return current() != null;
    }

    /**
     * Throws a {@link Retry} if PostgreSQL warned that no synchronous replica confirmed the commit. Your implementation must call it right
     * after each commit.
     */
    static void checkCommit(Connection committed) {
      if (!Transaction.isUnconfirmed(Unchecked.call(() -> committed.isClosed() ? null : committed.getWarnings()))) return;
      throw new Retry("no synchronous replica has confirmed the commit: start the replica, or clear synchronous_standby_names");
    }
  }

  /**
   * Makes a framework begin and end the transactions of every Database in this process. With null, which is the default, Pawl uses plain JDBC.
   * The Spring Boot starter calls this for you.
   */
  public static void use(Framework framework) {
    OpenTransactions.framework = framework;
  }

  final DataSource source;
  private final String isolation; // or null

  /** Creates a Database whose transactions use the default isolation level of the data source's connections. */
  public Database(DataSource source) {
    this(Objects.requireNonNull(source), null);
    Databases.add(source);
  }

  private Database(DataSource source, String isolation) {
    this.source = source;
    this.isolation = isolation;
  }

  /** Returns a copy whose transactions use this isolation level, such as {@link Connection#TRANSACTION_SERIALIZABLE}. */
  public Database isolation(int level) {
    return new Database(source, switch (level) {
      case Connection.TRANSACTION_READ_COMMITTED -> "READ COMMITTED";
      case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
      case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
      default -> throw new IllegalArgumentException("the isolation level is " + level + ": use TRANSACTION_READ_COMMITTED, _REPEATABLE_READ or _SERIALIZABLE");
    });
  }

  /**
   * Runs code in a transaction that commits exactly once, as an action with this name. Pawl stores the result in the same transaction. If an
   * earlier attempt already committed, you get that stored result and the code is skipped.
   *
   * <p>Pawl runs the code again after a serialization failure, a deadlock, a timeout or a lost connection, so the code should have no effect
   * outside of the transaction. Any other exception rolls the transaction back, and is handled as in {@link Pawl#act}.
   *
   * @param undo a method that calls {@link #revert}, or null
   */
  public <T> T transact(String name, Class<T> result, Statements<T> code, Target<?, ?> undo, ActOption... options) {
    return transact(name, Codec.of(result), code, undo, options);
  }

  /** Runs code in a transaction that commits exactly once. See {@link #transact(String, Class, Statements, Target, ActOption...)}. */
  public <T> T transact(String name, Class<T> result, Statements<T> code) {
    return transact(name, result, code, null);
  }

  /**
   * Runs a transaction whose result has a generic type, such as {@code new TypeOf<List<Long>>() {}}. See
   * {@link #transact(String, Class, Statements, Target, ActOption...)}.
   */
  public <T> T transact(String name, TypeOf<T> result, Statements<T> code, Target<?, ?> undo, ActOption... options) {
    return transact(name, result.codec(), code, undo, options);
  }

  /** Runs code in a transaction that commits exactly once. See {@link #transact(String, Class, Statements, Target, ActOption...)}. */
  public <T> T transact(String name, TypeOf<T> result, Statements<T> code) {
    return transact(name, result, code, null);
  }

  /** Runs code in a transaction that commits exactly once. See {@link #transact(String, Class, Statements, Target, ActOption...)}. */
  public void transact(String name, VoidStatements code, Target<?, ?> undo, ActOption... options) {
    transact(name, Void.class, tx -> {
      if (!DroppedWork.runAndAwait(code, tx)) code.run(tx);
      return null;
    }, undo, options);
  }

  /** Runs code in a transaction that commits exactly once. See {@link #transact(String, Class, Statements, Target, ActOption...)}. */
  public void transact(String name, VoidStatements code) {
    transact(name, code, null);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. Example: {@code transactOn("status", this::mark, "paid")}. It works
   * like {@link #transact}, and also records the input, which must be a value that Pawl can store as JSON.
   *
   * <p>Prefer it in a {@link Workflow}, because a replay then identifies the transaction by its name and its input, as with
   * {@link Pawl#actOn}. The undo may be null.
   */
  public <I, T> T transactOn(String name, Class<T> result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption... options) {
    return transactOn(name, Codec.of(result), code, input, undo, options);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. See
   * {@link #transactOn(String, Class, StatementsOn, Object, Target, ActOption...)}.
   */
  public <I, T> T transactOn(String name, Class<T> result, StatementsOn<I, T> code, I input) {
    return transactOn(name, result, code, input, null);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. See
   * {@link #transactOn(String, Class, StatementsOn, Object, Target, ActOption...)}.
   */
  public <I, T> T transactOn(String name, TypeOf<T> result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption... options) {
    return transactOn(name, result.codec(), code, input, undo, options);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. See
   * {@link #transactOn(String, Class, StatementsOn, Object, Target, ActOption...)}.
   */
  public <I, T> T transactOn(String name, TypeOf<T> result, StatementsOn<I, T> code, I input) {
    return transactOn(name, result, code, input, null);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. See
   * {@link #transactOn(String, Class, StatementsOn, Object, Target, ActOption...)}.
   */
  public <I> void transactOn(String name, VoidStatementsOn<I> code, I input, Target<?, ?> undo, ActOption... options) {
    this.<I, Void>transactOn(name, Void.class, (tx, given) -> {
      if (!DroppedWork.runAndAwait(code, tx, given)) code.run(tx, given);
      return null;
    }, input, undo, options);
  }

  /**
   * Runs code with an input in a transaction that commits exactly once. See
   * {@link #transactOn(String, Class, StatementsOn, Object, Target, ActOption...)}.
   */
  public <I> void transactOn(String name, VoidStatementsOn<I> code, I input) {
    transactOn(name, code, input, null);
  }

  /**
   * Undoes a transaction exactly once. Call it in the method that you passed to {@link #transact} as the undo.
   *
   * <p>If the transaction committed, the code gets its result, and the code's statements commit once. If it did not commit, the code is
   * skipped, and the transaction can never commit later. In the undo of a call or of a plain action, the code never runs.
   *
   * <p>Pawl parks the undo if you revert a committed transaction a second time, or if the transaction's row may have been pruned from
   * {@code pawl_transactions}.
   */
  public <T> void revert(String name, Class<T> result, Reversal<T> code, ActOption... options) {
    revert(name, Codec.of(result), code, options);
  }

  /** Undoes a transaction whose result has a generic type. See {@link #revert(String, Class, Reversal, ActOption...)}. */
  public <T> void revert(String name, TypeOf<T> result, Reversal<T> code, ActOption... options) {
    revert(name, result.codec(), code, options);
  }

  /** Undoes a transaction exactly once, with code that does not need its result. See {@link #revert(String, Class, Reversal, ActOption...)}. */
  public void revert(String name, VoidStatements code, ActOption... options) {
    revertRow(name, (tx, row) -> {
      if (!DroppedWork.runAndAwait(code, tx)) code.run(tx);
    }, options);
  }

  private <T> T transact(String name, Codec result, Statements<T> code, Target<?, ?> undo, ActOption[] options) {
    return Actions.named(name, result).performTransaction(committing(name, result, code), undo, options);
  }

  private <I, T> T transactOn(String name, Codec result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption[] options) {
    var eachRun = new TryInput<>(name, input);
    Pawl.Action<T> action = committing(name, result, tx -> code.run(tx, eachRun.take()));
    try {
      return Actions.on(name, eachRun, result).performTransaction(action, undo, options);
    } catch (Exception e) { // unlike actOn, this method does not declare the checked exceptions of its code
      boolean passes = e instanceof RuntimeException || e instanceof InterruptedException || Context.get().run().method.declared(e) != null;
      throw Unchecked.rethrow(passes ? e : new CompletionException(e));
    }
  }

  /** Returns the code of the action, which runs the statements unless their result is stored. */
  private <T> Pawl.Action<T> committing(String name, Codec result, Statements<T> code) {
    String path = "the result of the transaction \"" + name + "\"";
    return key -> new Transaction(source, isolation, key).attempt(row -> {
      if (row.state() != KeyRow.State.NEW) return result.read(path, row.found());
      T value = row.run(code);
      row.store(Recorded.text(result.write(path, value)));
      return value;
    });
  }

  private <T> void revert(String name, Codec result, Reversal<T> code, ActOption[] options) {
    revertRow(name, (tx, row) -> {
      T undone = result.read("the result that \"" + name + "\" undoes", row.found());
      if (!DroppedWork.runAndAwait(code, tx, undone)) code.run(tx, undone);
    }, options);
  }

  private void revertRow(String name, Reversal<KeyRow> code, ActOption[] options) {
    String undone = Pawl.undoneId();
    if (undone.isEmpty()) throw Misuse.refused(new PawlError("bad_method", "revert works only in the undo of a transaction: "
        + "call it in the method that you pass to transact as the undo"));
    String undo = Context.get().run().message.text("inv");
    Actions.named(name, Codec.of(Void.class)).performTransaction(key -> new Transaction(source, isolation, undo).attempt(receipt -> {
      revertOnce(receipt, '"' + key + '"', undone, code);
      return null;
    }), null, options);
  }

  /** Closes the key of a transaction. If that has committed, it runs the code, and names the action in the undo's receipt. */
  private static void revertOnce(KeyRow receipt, String action, String undone, Reversal<KeyRow> code) throws Exception {
    if (receipt.state() == KeyRow.State.COMMITTED && !receipt.result().equals(action)) {
      throw new ActionFault("another revert already undid this transaction: move the statements into that revert, or use transact for them");
    }
    if (receipt.state() != KeyRow.State.NEW) return;
    KeyRow row = receipt.claim(undone);
    if (row.state() == KeyRow.State.NEW) row.checkNotPruned();
    boolean committed = row.state() == KeyRow.State.COMMITTED;
    if (committed) {
      row.run(tx -> {
        code.run(tx, row);
        return null;
      });
    }
    receipt.store(committed ? action : null);
    row.store(null);
  }
}
