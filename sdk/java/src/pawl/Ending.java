package pawl;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;

/** Describes how an attempt of an action has ended. The engine decides what follows. */
record Ending(Kind kind, Throwable error, boolean selected, Duration retryAfter, ActionTry own) {
  enum Kind { REFUSAL, NETWORK, RETRY, NOT_DONE, MISUSE, UNKNOWN }

  /** The classes by which Java reports programming errors. Clients often throw an IllegalStateException for the answer of a server. */
  private static final List<Class<? extends Throwable>> BUGS = List.of(NullPointerException.class, ClassCastException.class, IndexOutOfBoundsException.class,
      ArithmeticException.class, IllegalArgumentException.class, UnsupportedOperationException.class, NoSuchElementException.class,
      ConcurrentModificationException.class, MatchException.class, AssertionError.class, LinkageError.class, StackOverflowError.class);

  /** {@code interrupted} is true if another party than Pawl has interrupted the thread. */
  static Ending of(ActionTry own, Throwable thrown, Backoff policy, boolean interrupted) {
    Throwable e = Errors.unwrapped(thrown, null);
    Duration wait = e instanceof NotDone named && named.after != null ? named.after : HttpAnswer.retryAfter(e);
    return new Ending(interrupted ? Kind.RETRY : kindOf(e), e, policy.selects(thrown), wait, own);
  }

  private static Kind kindOf(Throwable e) {
    if (e instanceof NotDone) return Kind.NOT_DONE;
    if (e instanceof Retry || Errors.OF_PARKED_RUN.remove(e)) return Kind.RETRY;
    if (Network.caused(e)) return Kind.NETWORK;
    if (Pawl.isSureRefusal(e)) return Kind.REFUSAL;
    return Errors.isMistake(e) ? Kind.MISUSE : Kind.UNKNOWN;
  }

  /** Returns the field ending of an acted. */
  Message members() {
    String state = SqlState.of(error);
    return new Message().with("kind", kind.name().toLowerCase(Locale.ROOT)).with("place", own.inTransaction ? "transaction" : null)
        .with("bug", flag(isBug())).with("selected", flag(selected)).with("after", after()).with("retry_after", retryAfter).with("timed_out", flag(own.timedOut))
        .with("sqlstate", state.isEmpty() ? null : state).with("rolled_back", flag(own.rolledBack)).with("key_closed", flag(own.foundKeyClosed))
        .with("for_key", flag(own.inTransaction ? own.hasClosedKey : error.getClass().isAnnotationPresent(HoldsForKey.class)));
  }

  boolean isBug() {
    return kind == Kind.UNKNOWN && BUGS.stream().anyMatch(type -> type.isInstance(error));
  }

  /** Reports whether nothing is known of the exception. */
  boolean isUnexplained() {
    return kind == Kind.UNKNOWN && !selected && retryAfter == null && !own.rolledBack && !isOverload();
  }

  private boolean isOverload() {
    return own.inTransaction && SqlState.classOf(error) != SqlState.FINAL;
  }

  private Duration after() {
    return error instanceof Retry retry && !(error instanceof NotDone) ? retry.after : null;
  }

  private static Boolean flag(boolean set) {
    return set ? Boolean.TRUE : null;
  }
}
