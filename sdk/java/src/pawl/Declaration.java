package pawl;

import java.util.List;

/**
 * Says what becomes of a step without an undo when a {@link Workflow} goes back over it: in a redo, when a parent retries its child,
 * and when a run continues after a {@link Pawl#cleanUp}. It is an option of actions, and of {@link Target#declared}.
 *
 * <p>Without a declaration Pawl cannot know whether the step has to happen again, and asks an operator.
 */
public enum Declaration implements ActOption {
  /** The step has no effect, like a query. A redo repeats it. A retry keeps its result. */
  READ_STEP("read"),
  /** The step is safe to repeat, like a lock or a setting. It runs again with a new key. */
  REPEAT_STEP("repeat"),
  /** The step must not happen twice, like a mail or a payout. It keeps its result. */
  KEEP_STEP("keep"),
  /**
   * The partner of this action takes no idempotency key, so only {@link NotDone} or an operator leads to a second try. After a crash or a try
   * without an answer, the code gets a RuntimeException for which {@link Pawl#outcomeUnknown} is true. If that escapes, the invocation is parked
   * until an operator settles the action. It implies KEEP_STEP, and needs edition 2 or later.
   */
  AT_MOST_ONCE("at_most_once");

  private final String word;

  Declaration(String word) {
    this.word = word;
  }

  /** Returns the member {@code declared} of a step. */
  String member() {
    if (this == AT_MOST_ONCE) throw new PawlError("bad_method", "only an action can be AT_MOST_ONCE: declare this step with KEEP_STEP");
    Context.need("declare");
    return word;
  }

  /** Returns the members of an act for the declarations among its options. */
  static Message ofAction(Run run, String name, List<ActOption> options) {
    boolean once = options.contains(AT_MOST_ONCE);
    List<Declaration> given = options.stream().filter(o -> o instanceof Declaration && !(once && o == KEEP_STEP)).map(Declaration.class::cast).toList();
    if (given.size() > 1) throw new PawlError("bad_method", "the action \"" + name + "\" has several Declaration options, and can have only one: remove the others");
    if (!once) return new Message().with("declared", given.isEmpty() ? null : given.get(0).member());
    if (!run.type().has(Rule.AT_MOST_ONCE)) {
      throw new PawlError("bad_method", "the action \"" + name + "\" is AT_MOST_ONCE, which needs edition 2 or later: declare @Edition(3)");
    }
    Context.need("tries");
    return new Message().with(AT_MOST_ONCE.word, true);
  }
}
