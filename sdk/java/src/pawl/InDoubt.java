package pawl;

/** Since edition 2, the error of an action that may have happened. It is no Failure, so no handler of refusals gets it. */
@SuppressWarnings("serial")
final class InDoubt extends RuntimeException {
  final boolean undeclared; // it parks the invocation if it escapes

  InDoubt(Message problem) {
    super(problem.text("message"));
    undeclared = problem.has("undeclared");
    Errors.inDoubt(this, true);
  }
}
