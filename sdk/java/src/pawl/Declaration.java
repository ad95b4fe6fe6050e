package pawl;

/**
 * Says what becomes of a step without an undo when a {@link Workflow} goes back over it: in a redo, when a parent retries its child,
 * and when a run goes on after a {@link Pawl#cleanUp}. It is an option of actions, and of {@link Target#declared}.
 *
 * <p>Without a declaration Pawl cannot know whether the step has to happen again, and asks an operator.
 */
public enum Declaration implements ActOption {
  /** The step has no effect, like a query. A redo repeats it. A retry keeps its result. */
  READ_STEP("read"),
  /** The step is safe to repeat, like a lock or a setting. It runs again with a new key. */
  REPEAT_STEP("repeat"),
  /** The step must not happen twice, like a mail or a payout. It keeps its result. */
  KEEP_STEP("keep");

  private final String word;

  Declaration(String word) {
    this.word = word;
  }

  /** Returns the member {@code declared} of a step. */
  String member() {
    Context.need("declare");
    return word;
  }
}
