package pawl;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Knows whether all threads of a workflow's run wait for Pawl. The engine asks for that before it takes the run to disk. */
final class Idleness {
  private final Runnable confirm;
  private final List<CompletableFuture<?>> awaited = new ArrayList<>(); // one for each thread that waits
  private int threads = 1;
  private boolean asked;

  /** Confirm sends the answer to the engine. It must not block. */
  Idleness(Runnable confirm) {
    this.confirm = confirm;
  }

  /** Answers the engine as soon as the run is idle. */
  synchronized void ask() {
    asked = true;
    confirmIfIdle();
  }

  /** A thread whose future is complete counts as working, although it may not have woken yet. */
  synchronized boolean isIdle() {
    return awaited.size() == threads && awaited.stream().noneMatch(CompletableFuture::isDone);
  }

  synchronized void beginWait(CompletableFuture<?> future) {
    awaited.add(future);
    confirmIfIdle();
  }

  synchronized void endWait(CompletableFuture<?> future) {
    awaited.remove(future);
  }

  /** Counts the thread of a branch, before that starts. */
  synchronized void beginThread() {
    threads++;
  }

  synchronized void endThread() {
    threads--;
    confirmIfIdle();
  }

  private void confirmIfIdle() {
    if (!asked || !isIdle()) return;
    asked = false;
    confirm.run();
  }
}
