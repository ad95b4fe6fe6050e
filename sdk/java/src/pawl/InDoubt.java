package pawl;

/** The error of an action that may have happened. It is no Failure, so no handler of declared errors gets it. */
@SuppressWarnings("serial")
final class InDoubt extends RuntimeException {
  final boolean undeclared; // it parks the invocation if it escapes
  final boolean unconfirmed; // its action is at most once, and waits for a settlement

  /** After the last of an action's attempts, the cause is a copy of that try's exception, also in a replay. */
  InDoubt(Message problem, ActorType near) {
    super(problem.text("message"));
    Thrown.ofLastTry(problem).flatMap(last -> last.restore(near.of.getClassLoader())).ifPresent(this::initCause);
    undeclared = problem.has("undeclared");
    unconfirmed = problem.has("unconfirmed");
    Errors.inDoubt(this, true);
    Sources.note(this, problem);
  }
}
