package pawl;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the threads of a workflow's run take turns, in an order that depends only on the order of the engine's answers. The
 * engine sends an answer only when the run is idle, which is when no thread has the turn. The code of an action needs no turn.
 *
 * <p>A thread never queues itself: its place is taken by the thread that has the turn, or by the link's reader before that reads
 * the next line. So the scheduler of the JVM has no say. The waits ignore interrupts, which a replay would not repeat.
 */
final class Turns {
  private final Runnable confirmIdle;
  private final Queue<CompletableFuture<Void>> queued = new ArrayDeque<>();
  private boolean taken = true; // at first by the workflow's function
  private boolean asked;
  private int unanswered;
  private int acting; // counts the actions whose code runs

  /** ConfirmIdle sends the answer to the engine's question. It must not block. */
  Turns(Runnable confirmIdle) {
    this.confirmIdle = confirmIdle;
  }

  /** Answers the engine as soon as the run is idle. */
  void askIdle() {
    synchronized (this) {
      asked = true;
    }
    confirmIfIdle();
  }

  synchronized boolean isTaken() {
    return taken;
  }

  /** Reports whether all threads wait for Pawl, including those of actions. */
  synchronized boolean allWait() {
    return !taken && acting == 0;
  }

  /** Completes a future when the thread that waits for it gets the turn. */
  synchronized void queue(CompletableFuture<Void> turn) {
    queued.add(turn);
    if (!taken) pass();
  }

  /** Ends the turn of the calling thread. */
  void pass() {
    synchronized (this) {
      taken = !queued.isEmpty();
      if (taken) queued.remove().complete(null);
    }
    confirmIfIdle();
  }

  /** Gives up the turn until an event has happened. */
  void await(CompletableFuture<?> event) {
    if (event.isDone()) return;
    var turn = new CompletableFuture<Void>();
    event.whenComplete((value, error) -> queue(turn));
    pass();
    turn.join();
  }

  synchronized void requested() {
    unanswered++;
  }

  synchronized void answer(CompletableFuture<Message> done, Message answer) {
    unanswered--;
    done.complete(answer);
  }

  synchronized void beginTry() {
    acting++;
  }

  void endTry() {
    synchronized (this) {
      acting--;
    }
    confirmIfIdle();
  }

  /** Ends an attempt and takes the turn, if no other end could come before that of this action. */
  synchronized boolean endTryIfAlone() {
    if (taken || unanswered > 0 || acting > 1) return false;
    acting--;
    return taken = true;
  }

  private void confirmIfIdle() {
    synchronized (this) {
      if (!asked || taken) return;
      asked = false;
    }
    confirmIdle.run(); // it may need the link's monitor, which is taken before this one
  }
}
