package pawl;

/**
 * An unchecked error that callers expect, and the refusal of an action: {@code class SoldOut extends Failure}. Callers
 * in any language catch it by its class, and its fields travel with it.
 *
 * <p>An error whose class the caller does not know arrives as a plain Failure with that code, and an unexpected
 * exception as one with an empty code.
 */
@SuppressWarnings("serial")
public class Failure extends RuntimeException {
  /** The error as it came, if it has no class of its own. */
  final transient Message problem;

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

  /** Returns the simple name of the error's class, or its {@link Name}. */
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
