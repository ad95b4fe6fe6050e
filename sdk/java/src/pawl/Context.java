package pawl;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/** The run, labels and action of the code on a thread. Each may be null. The ActionTry is null outside of actions. */
record Context(Run run, Map<String, String> labels, String action, ActionTry own, boolean cleansUp) {
  private static final Context OUTSIDE = new Context(null, null, null);
  private static final ThreadLocal<Context> CURRENT = ThreadLocal.withInitial(() -> OUTSIDE);
  /** The ops that an action may use. The engine refuses those that change something. */
  private static final Set<String> READS = Set.of("call", "select", "count", "read_log", "status", "operate");

  Context(Run run, Map<String, String> labels, String action) {
    this(run, labels, action, null, false);
  }

  /** Returns the run if this is the code of a workflow outside of its actions, and otherwise null. */
  Run workflow() {
    return run != null && run.isWorkflow() && action == null ? run : null;
  }

  /** Reports whether a cancellation interrupts this code. */
  boolean takesCancels() {
    return action != null && !cleansUp && (own == null || !own.finishes);
  }

  static Context get() {
    return CURRENT.get();
  }

  <T> T within(Callable<T> code) {
    var outer = get();
    CURRENT.set(this);
    try {
      return Unchecked.call(code);
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns the run of the calling code, or null outside of methods. It rejects a use inside an action. */
  static Run maybeRunning(String use) {
    var c = get();
    if (c.action != null) {
      throw Misuse.refused(new PawlError("read_only", use + " is used inside the action \"" + c.action + "\". "
          + "An action cannot take steps, because a replay skips its code: move the call out, after the action returns"));
    }
    if (c.run != null) c.run.check();
    return c.run;
  }

  static Run running(String use) {
    Run run = maybeRunning(use);
    if (run != null) return run;
    String advice = switch (use) {
      case "tell", "once" -> ". From other code, use target(method, input).start(key)";
      case "act" -> ". To run actions concurrently, use parallel in a workflow, or start and join the futures inside one action";
      case "ask", "await" -> ". To wait concurrently in a workflow, use parallel";
      default -> "";
    };
    throw stray(use + " works only in a workflow or a method of an actor, on the thread that Pawl runs it on" + advice);
  }

  /** Returns the run of the calling code, which must be that of a workflow. */
  static Run inWorkflow(String use) {
    Run run = maybeRunning(use);
    if (run == null) throw stray(use + " works only in a workflow, on its thread. Start the workflow with ref(...).start, and do not call its method directly. "
        + "For concurrent work in a workflow, use parallel instead of your own threads");
    if (run.isWorkflow()) return run;
    String instead = switch (use) {
      case "sleep" -> "end this method and schedule the next one with ref(this).later";
      case "all", "any" -> "await each event by itself";
      case "delegate" -> "replace the child with a call, or with a tell if you need no result";
      case "parallel" -> "start several calls with target(...).go()";
      default -> "";
    };
    throw Misuse.refused(new PawlError("bad_method", use + " works only in a workflow, and " + run + " is a method of an actor: write a class that extends Workflow" + (instead.isEmpty() ? "" : ", or " + instead)));
  }

  /** Logs a misuse whose exception may reach nobody, and fails an exploration. */
  static PawlError stray(String message) {
    var error = Misuse.refused(new PawlError("not_in_method", message));
    var exploring = App.exploring;
    if (exploring != null) exploring.strayed(error);
    return error;
  }

  /** Sends a request, from a method or from outside. */
  static Reply request(Message m) {
    var c = get();
    if (c.action == null || !READS.contains(m.text("op"))) return request(m, maybeRunning(m.text("op")));
    if (c.run != null) c.run.check();
    return request(new Message().with(m).with("op", "read").with("inner", m.text("op")).with("action", c.action), c.run);
  }

  static Reply request(Message m, Run run) {
    if (run == null || get().action != null) OpenTransactions.checkRequest(m);
    return (run == null ? App.link() : run.link).request(m, run);
  }

  /** Sends an effect in a method, and a request outside. */
  static void change(Message m) {
    Run run = maybeRunning(m.text("op"));
    if (run == null) request(m).await();
    else run.effect(m);
  }
}
