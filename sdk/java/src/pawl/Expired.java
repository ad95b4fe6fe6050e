package pawl;

/**
 * Thrown by a wait, such as {@link Workflow#receive}, if no event arrives within its time limit. Its code is {@code expired}. A cancellation
 * never has this class, so catching it does not swallow one.
 */
@SuppressWarnings("serial")
public final class Expired extends Failure {
  static final String CODE = "expired";

  Expired(String message) {
    super(PawlError.problemOf(CODE, message));
  }
}
