package pawl;

import java.time.Duration;

/** Throw it to run the method or the action again. Without a time, the waits grow. */
@SuppressWarnings("serial")
public sealed class Retry extends RuntimeException permits NotDone {
  final Duration after;

  /** The reason is an exception or a text. */
  public Retry(Object reason) {
    this(reason, null);
  }

  public Retry(Object reason, Duration after) {
    super(String.valueOf(reason), reason instanceof Throwable cause ? cause : null);
    this.after = after;
  }
}
