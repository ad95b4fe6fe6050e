package pawl;

/**
 * An error that comes from Pawl itself, not from your code. Its {@link #code} says which one, such as {@code no_method}, {@code deadlock},
 * {@code canceled} or {@code parked}. The manual lists the codes in docs/reference/errors.md.
 *
 * <p>It is no {@link Failure}. A timeout has the class {@link Expired} instead, which is one.
 */
@SuppressWarnings("serial")
public final class PawlError extends PawlException {
  PawlError(String code, String message) {
    super(problemOf(code, message));
  }

  static Message problemOf(String code, String message) {
    return new Message().with("code", code).with("message", message).with("pawl", true);
  }
}
