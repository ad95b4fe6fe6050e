package pawl;

/**
 * An error that comes from Pawl itself, not from your code. Its {@link #code} says which one, such as {@code no_method}, {@code deadlock},
 * {@code canceled} or {@code expired}. The manual lists the codes in docs/reference/errors.md.
 *
 * <p>It extends {@link Failure}, so {@code catch (Failure e)} catches it too. To handle only your own declared errors, check
 * {@link Pawl#isRefusal}.
 */
@SuppressWarnings("serial")
public sealed class PawlError extends Failure permits Expired, RejectedEvents {
  PawlError(String code, String message) {
    super(new Message().with("code", code).with("message", message).with("pawl", true));
  }
}
