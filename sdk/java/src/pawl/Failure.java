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
 * with the same {@link #code}. An unexpected exception of a called method arrives as a Failure with an empty code, and {@link PawlError} is a
 * subclass too. To tell a declared error from those, use {@link Pawl#isRefusal}.
 */
@SuppressWarnings("serial")
public class Failure extends RuntimeException {
  /** The error as it came, if it has no class of its own. */
  final transient Message problem;

  /** Creates a declared error with a message for callers and operators. */
  public Failure(String message) {
    super(message);
    problem = null;
  }

  Failure(Message problem) {
    this(problem, problem.has("stack") ? new Remote(problem.text("stack")) : null);
  }

  Failure(Message problem, Throwable cause) {
    super(problem.text("message"));
    this.problem = problem;
    if (cause != null) initCause(cause);
  }

  /**
   * Returns the code that identifies this error in all languages: the simple name of its class, or its {@link Name}. A {@link PawlError} has a
   * code such as {@code canceled}, and an unexpected exception has "".
   */
  public final String code() {
    return problem == null ? Shape.nameOf(getClass()) : problem.text("code");
  }

  /** Shows the stack of an exception in another method. */
  private static final class Remote extends Exception {
    Remote(String stack) {
      super(stack, null, false, false);
    }
  }
}
