package pawl;

import java.util.List;

/**
 * Tells Pawl whether a step is safe to repeat. Pass it to an action as an option, or to {@link Target#declared}.
 *
 * <p>It matters when a {@link Workflow} rewinds past a step that has no undo. That happens in a redo (an operator repeats a run from a chosen
 * step), when a parent retries its child, and when a run continues after a {@link Pawl#cleanUp}. Without a declaration, Pawl cannot know
 * whether the step must happen again, so an operator has to decide.
 *
 * <p>In a method, a step with neither a declaration nor an undo is the point of no return: if the method then fails, it may stop and hold its
 * actor. So mark each lookup with {@link #READ_STEP}.
 */
public enum Declaration implements ActOption {
  /** The step has no effect, like a query. A redo runs it again, and a retry keeps its recorded result. */
  READ_STEP("read"),

  /** The step is safe to repeat, like taking a lock or writing a setting. After a rewind, it runs again with a new idempotency key. */
  REPEAT_STEP("repeat"),

  /** The step must not happen twice, like an email or a payout. After a rewind, it keeps its recorded result and does not run again. */
  KEEP_STEP("keep"),

  /**
   * Use it for an action whose provider takes no idempotency key, so that a retry could repeat the effect. Pawl then makes a second attempt
   * only if the action throws {@link NotDone}, or on an operator's command.
   *
   * <p>After a crash or an attempt without a response, your code gets a RuntimeException for which {@link Pawl#outcomeUnknown} is true. If you
   * do not catch it, Pawl parks the invocation until an operator settles the action by stating what happened.
   *
   * <p>It implies {@link #KEEP_STEP}. The action needs a {@link Backoff#timeout}, of its own or from the {@link DefaultPolicy}.
   */
  AT_MOST_ONCE("at_most_once");

  private final String word;

  Declaration(String word) {
    this.word = word;
  }

  /** Returns the field {@code declared} of a step. */
  String member() {
    if (this == AT_MOST_ONCE) throw new PawlError("bad_method", "only an action can be AT_MOST_ONCE: declare this step with KEEP_STEP");
    return word;
  }

  /** Returns the fields of the message "act" for the declarations among its options. */
  static Message ofAction(String name, List<ActOption> options) {
    boolean once = options.contains(AT_MOST_ONCE);
    List<Declaration> given = options.stream().filter(o -> o instanceof Declaration && !(once && o == KEEP_STEP)).map(Declaration.class::cast).toList();
    if (given.size() > 1) throw new PawlError("bad_method", "the action \"" + name + "\" has several Declaration options, and can have only one: remove the others");
    if (!once) return new Message().with("declared", given.isEmpty() ? null : given.get(0).member());
    return new Message().with(AT_MOST_ONCE.word, true);
  }
}
