package pawl;

import java.time.Duration;

/**
 * Throw it in an action when you know that this attempt had no effect at all, as after HTTP status 429 or 401. Pawl runs the action again,
 * even if it is {@link Declaration#AT_MOST_ONCE}.
 *
 * <p>After other exceptions, Pawl must assume that the attempt may have taken effect. After this one it does not, so a {@link Failure} of a
 * later attempt still reaches your {@code catch}, and the {@link Backoff#keyLife} does not start. If an earlier attempt may have taken effect,
 * the action stays in doubt.
 *
 * <p>Outside of an action, it works like {@link Retry}.
 */
@SuppressWarnings("serial")
public final class NotDone extends Retry {
  /**
   * Asks for a retry after the wait of the action's policy. The reason is an exception or a text. If the exception has a longer
   * {@code Retry-After} header, Pawl waits that long.
   */
  public NotDone(Object reason) {
    super(reason);
  }

  /** Asks for a retry after at least the given wait, which may be null. The reason is an exception or a text. */
  public NotDone(Object reason, Duration after) {
    super(reason, after);
  }
}
