package pawl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Ends the threads of a workflow's run that leaves this process, usually to wait on disk. Java can end a thread only by
 * unwinding it. This is an Error, so that it passes the workflow's handlers of exceptions.
 */
@SuppressWarnings("serial")
final class AttemptOver extends Error {
  private static final int ENDLESS = 50_000; // five for each step that a run can have

  AttemptOver(String workflow) {
    super("the run of " + workflow + " leaves memory, and continues later. This is not a failure: catch Exception, not Throwable", null, false, false);
  }

  /** Reports a loop that has caught this error so often that it will never end, and limits it to one round a second. */
  static void slowDownLoop(Run run, int caught) {
    if (caught < ENDLESS) return;
    if (caught == ENDLESS) {
      Context.stray("the workflow " + run + " cannot leave memory, since a loop catches the Error that ends its waits: catch Exception, not Throwable");
      if (run.link instanceof ExploringLink) run.postpone("its code does not end"); // so that the scenario reaches its verdict
    }
    new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.SECONDS).join(); // an interrupt would end a sleep
  }
}
