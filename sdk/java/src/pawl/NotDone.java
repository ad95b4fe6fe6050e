package pawl;

import java.time.Duration;

/**
 * Throw it in an action to say that this whole try has had no effect, as after status 429 or 401. The action runs again, also if it is
 * {@link Declaration#AT_MOST_ONCE}.
 *
 * <p>The try adds no doubt, so a later {@link Failure} reaches its handler, and it does not start the {@link Backoff#keyLife}. The doubt of an
 * earlier try stays. Outside of an action it is a {@link Retry}.
 */
@SuppressWarnings("serial")
public final class NotDone extends Retry {
  /** The reason is an exception or a text. The Retry-After of an exception lengthens the wait of the policy. */
  public NotDone(Object reason) {
    super(reason);
  }

  /** The next try waits at least so long. The time may be null. */
  public NotDone(Object reason, Duration after) {
    super(reason, after);
  }
}
