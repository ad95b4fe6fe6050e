package pawl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** The branches of a workflow that run side by side. Each has a thread, which holds the turn unless it waits or acts. */
final class Branches<I, O> {
  private final Run run = Context.inWorkflow("parallel");
  private final Context context = Context.get();
  private final List<I> items;
  private final Workflow.Branch<I, O, ?> code;
  private final List<O> results;
  private final Throwable[] errors;
  private final AtomicInteger open;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Branches(List<I> items, Workflow.Branch<I, O, ?> code) {
    this.items = items;
    this.code = code;
    results = new ArrayList<>(Collections.nCopies(items.size(), null));
    errors = new Throwable[items.size()];
    open = new AtomicInteger(items.size());
  }

  /** Returns or throws only when all branches have ended, so no code of an attempt outlives it. */
  static <I, O> List<O> run(List<I> items, Workflow.Branch<I, O, ?> code) {
    var branches = new Branches<>(items, code);
    if (branches.run.link instanceof ExploringLink exploring) exploring.concurrent = true;
    for (int i = 0; i < items.size(); i++) branches.start(i);
    return items.isEmpty() ? branches.results : branches.join();
  }

  private void start(int i) {
    run.idleness.beginThread();
    try {
      run.link.execute(() -> runBranch(i));
    } catch (OutOfMemoryError | RejectedExecutionException noThread) {
      Misuse.logOnce("branches", "the process cannot start a thread for a branch of " + run + ", which runs again later: use Java 21 or newer for many branches");
      run.link.cancel(run, false);
      end();
    }
  }

  private void runBranch(int i) {
    try {
      run.withTurn(() -> {
        run.check();
        results.set(i, context.within(() -> code.run(items.get(i))));
      });
    } catch (Throwable e) {
      errors[i] = e;
    } finally {
      end();
    }
  }

  private void end() {
    if (open.decrementAndGet() == 0) ended.complete(null); // first, or the run would look idle in between
    run.idleness.endThread();
  }

  private List<O> join() {
    run.withoutTurn(() -> run.waiting(ended, ended::join));
    run.check();
    Throwable first = null;
    for (Throwable e : errors) {
      if (first == null) first = e;
      else if (e != null && e != first) first.addSuppressed(e);
    }
    if (first != null) throw Unchecked.rethrow(first);
    return results;
  }
}
