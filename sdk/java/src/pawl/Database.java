package pawl;

import java.io.Serializable;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;

/**
 * Makes the transactions of your own PostgreSQL usable as actions: {@code new Database(dataSource)}. The database needs the
 * table that {@code pawl database schema} prints. It is immutable, and safe for concurrent use.
 */
public final class Database {
  /** The code of a transaction. It must not commit, roll back or close the connection, which dies with the code. */
  public interface Statements<T> {
    T run(Connection tx) throws Exception;
  }

  /** The code of a transaction without a result. */
  public interface VoidStatements extends Serializable {
    void run(Connection tx) throws Exception;
  }

  /** The code of a transaction with an input. */
  public interface StatementsOn<I, T> {
    T run(Connection tx, I input) throws Exception;
  }

  /** The code of a transaction with an input, and without a result. */
  public interface VoidStatementsOn<I> extends Serializable {
    void run(Connection tx, I input) throws Exception;
  }

  /** The code that takes back a transaction, whose result it gets. */
  public interface Reversal<T> extends Serializable {
    void run(Connection tx, T result) throws Exception;
  }

  /** The transactions of a framework, which belong to threads. The starter for Spring Boot has an implementation. */
  public interface Framework {
    /**
     * Runs code in a new transaction, which the framework's own statements on this thread join. It returns only after the commit,
     * and rolls back after any exception. It throws a {@link Retry} if the connection has failed, or if an exception follows the commit.
     */
    <T> T inNewTransaction(DataSource source, Statements<T> code) throws Exception;

    /** Returns the connection of this thread's open transaction on a source. The caller does not close it. */
    Optional<Connection> connection(DataSource source);

    /** Returns an object that stands for this thread's open transaction, or null if there is none that can write and can still be rolled back. */
    Object current();

    /** Call it right after the commit. It throws a {@link Retry} if PostgreSQL has warned that no synchronous replica has the commit. */
    static void checkCommit(Connection committed) {
      if (!Transaction.isUnconfirmed(Unchecked.call(() -> committed.isClosed() ? null : committed.getWarnings()))) return;
      throw new Retry("no synchronous replica has confirmed the commit: start the replica, or clear synchronous_standby_names");
    }
  }

  /** Lets a framework begin and end the transactions of each Database in this process. With null, Pawl does that with JDBC. */
  public static void use(Framework framework) {
    OpenTransactions.framework = framework;
  }

  final DataSource source;
  private final String isolation; // or null

  /** Its transactions have the isolation level of the connection. */
  public Database(DataSource source) {
    this(Objects.requireNonNull(source), null);
  }

  private Database(DataSource source, String isolation) {
    this.source = source;
    this.isolation = isolation;
  }

  /** Returns a Database whose transactions have a level such as {@link Connection#TRANSACTION_SERIALIZABLE}. */
  public Database isolation(int level) {
    return new Database(source, switch (level) {
      case Connection.TRANSACTION_READ_COMMITTED -> "READ COMMITTED";
      case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
      case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
      default -> throw new IllegalArgumentException("the isolation level is " + level + ": use TRANSACTION_READ_COMMITTED, _REPEATABLE_READ or _SERIALIZABLE");
    });
  }

  /**
   * Runs code in a transaction, as the action with this name. Its statements commit once, together with its result, however
   * often the action is tried. If they have committed before, the stored result is returned instead.
   *
   * <p>The code runs again after a serialization failure, a deadlock, a time-out and a lost connection, so it should have no
   * effect outside of the transaction. Any other exception rolls the transaction back, and means the same as in {@link
   * Pawl#act}. The undo may be null; the method that it names should call {@link #revert}.
   */
  public <T> T transact(String name, Class<T> result, Statements<T> code, Target<?, ?> undo, ActOption... options) {
    return transact(name, Codec.of(result), code, undo, options);
  }

  public <T> T transact(String name, Class<T> result, Statements<T> code) {
    return transact(name, result, code, null);
  }

  /** The result has a generic type: {@code new TypeOf<List<Long>>() {}}. */
  public <T> T transact(String name, TypeOf<T> result, Statements<T> code, Target<?, ?> undo, ActOption... options) {
    return transact(name, result.codec(), code, undo, options);
  }

  public <T> T transact(String name, TypeOf<T> result, Statements<T> code) {
    return transact(name, result, code, null);
  }

  public void transact(String name, VoidStatements code, Target<?, ?> undo, ActOption... options) {
    transact(name, Void.class, tx -> {
      if (!DroppedWork.runAndAwait(code, tx)) code.run(tx);
      return null;
    }, undo, options);
  }

  public void transact(String name, VoidStatements code) {
    transact(name, code, null);
  }

  /**
   * Is {@link #transact} with an input, which must be data: {@code transactOn("status", this::mark, "paid")}. Prefer it in a {@link
   * Workflow}, whose replay then finds the transaction by its name and its input, as with {@link Pawl#actOn}. The undo may be null.
   */
  public <I, T> T transactOn(String name, Class<T> result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption... options) {
    return transactOn(name, Codec.of(result), code, input, undo, options);
  }

  public <I, T> T transactOn(String name, Class<T> result, StatementsOn<I, T> code, I input) {
    return transactOn(name, result, code, input, null);
  }

  public <I, T> T transactOn(String name, TypeOf<T> result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption... options) {
    return transactOn(name, result.codec(), code, input, undo, options);
  }

  public <I, T> T transactOn(String name, TypeOf<T> result, StatementsOn<I, T> code, I input) {
    return transactOn(name, result, code, input, null);
  }

  public <I> void transactOn(String name, VoidStatementsOn<I> code, I input, Target<?, ?> undo, ActOption... options) {
    this.<I, Void>transactOn(name, Void.class, (tx, given) -> {
      if (!DroppedWork.runAndAwait(code, tx, given)) code.run(tx, given);
      return null;
    }, input, undo, options);
  }

  public <I> void transactOn(String name, VoidStatementsOn<I> code, I input) {
    transactOn(name, code, input, null);
  }

  /**
   * Takes back a transaction, in the method that the undo of its {@link #transact} names. If that transaction has committed,
   * the code gets its result, and the statements of the code commit once. Otherwise the code does not run, and the
   * transaction can no longer commit. In the undo of a call or of a plain action, the code never runs. A second revert of a
   * committed transaction parks the undo, and so does a key whose row may have been pruned.
   */
  public <T> void revert(String name, Class<T> result, Reversal<T> code, ActOption... options) {
    revert(name, Codec.of(result), code, options);
  }

  public <T> void revert(String name, TypeOf<T> result, Reversal<T> code, ActOption... options) {
    revert(name, result.codec(), code, options);
  }

  /** Takes back a transaction whose result the code does not need. */
  public void revert(String name, VoidStatements code, ActOption... options) {
    revertRow(name, (tx, row) -> {
      if (!DroppedWork.runAndAwait(code, tx)) code.run(tx);
    }, options);
  }

  private <T> T transact(String name, Codec result, Statements<T> code, Target<?, ?> undo, ActOption[] options) {
    return Actions.named(name, result).performTransaction(committing(name, result, code), undo, options);
  }

  private <I, T> T transactOn(String name, Codec result, StatementsOn<I, T> code, I input, Target<?, ?> undo, ActOption[] options) {
    var eachRun = TryInput.ofAction(name, input);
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
