package pawl;

import java.lang.ref.WeakReference;

/** Reports the requests that a workflow makes on threads that Pawl has not started. They are not recorded, so each replay repeats them. */
final class ForeignThreads {
  /** The run whose code has created the thread. The reference is weak, since the thread of a pool outlives the run. */
  private static final ThreadLocal<WeakReference<Run>> CREATOR = new InheritableThreadLocal<>() {
    @Override
    protected WeakReference<Run> childValue(WeakReference<Run> ofParent) {
      return Context.get().run() == null ? ofParent : new WeakReference<>(Context.get().workflow());
    }
  };

  private ForeignThreads() {}

  /** Marks the threads that the calling thread creates from now on. */
  static void watch() {
    CREATOR.set(null);
  }

  /** Checks a request from outside of methods that has an effect and no key. One from a workflow is rejected, and its run is parked. */
  static void check(Message request) {
    if (request.text("method").equals(Workflow.METHOD)) return; // the id of a run is its key
    var exploring = App.exploring;
    Run run = CREATOR.get() == null ? null : CREATOR.get().get();
    if (!isBusy(run) && exploring != null) run = exploring.runs().stream().filter(r -> isBusy(r) && isOnStack(r.type().of)).findAny().orElse(null);
    if (!isBusy(run) || exploring != null && exploring.isScenario()) return;
    throw run.mistake = Context.stray("the workflow " + run + " uses " + request.text("op") + " on a thread that Pawl did not start, so each replay repeats it: use parallel or parallelMap");
  }

  private static boolean isBusy(Run run) {
    return run != null && run.isWorkflow() && !run.over && run.turns.isTaken();
  }

  /** Finds the code of a workflow on the thread of a shared pool. It is too slow for each request in production. */
  private static boolean isOnStack(Class<?> workflow) {
    return StackWalker.getInstance().walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(workflow.getName())));
  }
}
