package pawl;

/**
 * A declared error: an expected business outcome, such as "sold out". Throw it directly, or write a subclass:
 * {@code class SoldOut extends Failure}. It is unchecked.
 *
 * <ul>
 *   <li>From an action, it says that the action had no effect. Pawl does not retry, and throws it to the calling code.
 *   <li>From a workflow or a method, it fails the invocation. Pawl runs the undos, and the caller gets the error.
 * </ul>
 *
 * <p>Callers in any language catch it by its class, and get its fields too. If the caller does not have the class, it gets a plain Failure
 * with the same {@link #code}. {@link Expired} and {@link RejectedEvents} are Failures too. A cancellation, a bug of a callee and the other
 * errors of Pawl are not.
 */
@SuppressWarnings("serial")
public non-sealed class Failure extends PawlException {
  /** Creates a declared error with a message for callers and operators. */
  public Failure(String message) {
    super(message);
  }

  Failure(Message problem) {
    super(problem);
  }
}
