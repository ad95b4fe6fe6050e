package pawl;

import java.time.Duration;

/**
 * Throw it to make Pawl run the current action, method or workflow again, for example while a service is not ready. If you know that the
 * attempt of an action had no effect, throw {@link NotDone} instead.
 */
@SuppressWarnings("serial")
public sealed class Retry extends RuntimeException permits NotDone {
  final Duration after;

  /** Asks for a retry after a wait that grows with each attempt. The reason is an exception or a text. */
  public Retry(Object reason) {
    this(reason, null);
  }

  /** Asks for a retry after the given wait. The reason is an exception or a text. With a wait of null, the waits grow with each attempt. */
  public Retry(Object reason, Duration after) {
    super(String.valueOf(reason), reason instanceof Throwable cause ? cause : null);
    this.after = after;
  }
}
