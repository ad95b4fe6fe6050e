package pawl;

/** An error without a code: a bug in a callee, or the end of an action's attempts. */
@SuppressWarnings("serial")
final class Unexpected extends PawlException {
  Unexpected(Message problem) {
    super(problem);
  }

  Unexpected(Message problem, Throwable cause) {
    super(problem, cause);
  }
}
