package pawl;

/** Since edition 2, the error of an action that may have happened. It is no Failure, so no handler of refusals gets it. */
@SuppressWarnings("serial")
final class InDoubt extends RuntimeException {
  final boolean undeclared; // it parks the invocation if it escapes
  final boolean unconfirmed; // its action is at most once, and waits for a settlement

  InDoubt(Message problem) {
    super(problem.text("message"));
    undeclared = problem.has("undeclared");
    unconfirmed = problem.has("unconfirmed");
    Errors.inDoubt(this, true);
    Sources.note(this, problem);
  }
}
