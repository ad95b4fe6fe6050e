package pawl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/** The branches of a workflow that run side by side. Each has a thread, and they begin in the order of the items. The turn guards the fields. */
final class Branches<I, O> {
  private final Run run = Context.inWorkflow("parallel");
  private final Context context = Context.get();
  private final List<I> items;
  private final int limit;
  private final Workflow.Branch<I, O, ?> code;
  private final List<O> results;
  private final Throwable[] errors;
  private final Queue<Integer> arrived = new ArrayDeque<>(); // the positions of the results that the caller has not taken
  private CompletableFuture<Void> nextEnd = new CompletableFuture<>();
  private int next; // the position of the first branch that has not begun
  private int running;

  Branches(Collection<? extends I> items, int limit, Workflow.Branch<I, O, ?> code) {
    if (limit < 0) throw new IllegalArgumentException("the limit of branches must be positive, or 0 for none; it is " + limit);
    this.items = new ArrayList<>(items);
    this.limit = limit == 0 ? items.size() : limit;
    this.code = code;
    results = new ArrayList<>(Collections.nCopies(items.size(), null));
    errors = new Throwable[items.size()];
  }

  /** Returns or throws only when all branches have ended, so no code of an attempt outlives it. */
  List<O> run(Workflow.Arrival<I, O, ?> each) {
    if (run.link instanceof VirtualLink virtual) virtual.concurrent = true;
    startMore();
    try {
      for (Integer i; (i = nextResult()) != null && !run.over; ) each.accept(items.get(i), results.get(i));
    } catch (Exception e) {
      throw Unchecked.rethrow(e);
    } finally {
      next = items.size();
      while (running > 0) awaitEnd();
      run.check();
    }
    throwFirstError();
    return results;
  }

  private Integer nextResult() {
    while (arrived.isEmpty() && running > 0) awaitEnd();
    return arrived.poll();
  }

  private void awaitEnd() {
    run.turns.await(nextEnd = new CompletableFuture<>());
  }

  private void startMore() {
    while (running < limit && next < items.size() && !run.over) start(next++);
  }

  private void start(int i) {
    var turn = new CompletableFuture<Void>();
    try {
      run.link.execute(() -> run.onThisThread(() -> runBranch(i, turn)));
      running++;
      run.turns.queue(turn);
    } catch (OutOfMemoryError | RejectedExecutionException noThread) {
      Misuse.logOnce("branches", "the process cannot start a thread for a branch of " + run + ", which runs again later: pass a limit, or give the JVM more memory");
      run.link.cancel(run, false);
    }
  }

  private void runBranch(int i, CompletableFuture<Void> turn) {
    turn.join();
    try {
      if (run.over) return;
      run.check();
      results.set(i, context.within(() -> code.run(items.get(i))));
      arrived.add(i);
    } catch (Throwable e) {
      errors[i] = e;
    } finally {
      running--;
      nextEnd.complete(null);
      startMore();
      run.turns.pass();
    }
  }

  private void throwFirstError() {
    Throwable first = null;
    for (Throwable e : errors) {
      if (first == null) first = e;
      else if (e != null && e != first) first.addSuppressed(e);
    }
    if (first != null) throw Unchecked.rethrow(first);
  }
}
