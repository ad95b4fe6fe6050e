package pawl;

/**
 * The base class of {@link Failure}, of {@link PawlError}, and of the unexpected exception of a method that you have called, whose
 * {@link #code} is empty. Catch this class to report any of them, but not to try an alternative.
 */
@SuppressWarnings("serial")
public abstract sealed class PawlException extends RuntimeException permits Failure, PawlError, Unexpected {
  /** The error as it came, if it has no class of its own. */
  final transient Message problem;

  PawlException(String message) {
    super(message);
    problem = null;
  }

  PawlException(Message problem) {
    this(problem, problem.has("stack") ? new Remote(problem.text("stack")) : null);
  }

  PawlException(Message problem, Throwable cause) {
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
