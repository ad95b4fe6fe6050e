package pawl;

import java.time.Instant;
import java.util.List;

/**
 * A handle for a started run or method. Use it to wait for the result, read the status, or cancel the work. Any process can get a handle from
 * the {@link #id}, with {@link Pawl#attach}.
 *
 * <p>The handle that a client gets from a start belongs to the run that the start created or found. Once a later run has the same id,
 * {@link #result} throws the error {@code not_found}.
 */
public final class Invocation<O, X extends Exception> implements Pending<O, X> {
  /**
   * The current state of an invocation.
   *
   * @param status scheduled, queued, running, waiting, retrying, parked, failed, done or canceled
   * @param why why the invocation has not ended, or the error with which it ended
   * @param actor the type and the id, such as {@code Order/17}
   * @param deadline when Pawl will cancel the invocation, or null
   * @param progress null unless the invocation waits for several events or children
   */
  public record Status(String status, String why, String actor, String method, long step, long attempts, Instant deadline, Progress progress) {}

  /**
   * The progress of an invocation that waits for several events or children: {@code answered} of {@code total} are done, and {@code failed} of
   * those are errors.
   */
  public record Progress(long answered, long failed, long total) {}

  private record Described(String status, String why, String type, String actor, String method, long step, long attempts, Instant deadline, Progress progress) {}

  private final String id;
  private final Codec result;
  private final ActorMethod method; // or null
  private final Long start; // the number of the request with which a workflow has started the invocation, or null
  private final Boolean began; // or null
  private final String runToken; // names the run that the start created or found, or is null
  private final boolean undecided; // a method has asked for a new run, and the id may still have the last run

  Invocation(String id, Codec result, ActorMethod method) {
    this(id, result, method, null, new Message(), false);
  }

  Invocation(String id, Codec result, ActorMethod method, Long start, Message answer, boolean undecided) {
    this.id = id;
    this.result = result;
    this.method = method;
    this.start = start;
    this.began = answer.get("began");
    this.runToken = answer.get("run_token");
    this.undecided = undecided;
  }

  /**
   * Returns the id of the invocation, for {@link Pawl#attach} and the {@code pawl} command. It is not the id that you passed to
   * {@link Pawl#ref}.
   */
  public String id() {
    return id;
  }

  /**
   * Returns true if this start created the workflow's run. It returns false if a run with this id already existed, in which case Pawl ignored
   * your input. It throws the error {@code bad_method} where the answer is unknown, as in a method of an actor.
   *
   * <p>In a workflow, each call is a recorded step. Suppose such a workflow starts a run that has already ended or has a
   * different input, and never calls this method. That is often a mistake, so Pawl lists a {@code dropped_start} in {@code pawl problems}.
   */
  public boolean began() {
    if (began != null) return began;
    Run run = start == null ? null : Context.maybeRunning("began");
    if (run == null) {
      throw new PawlError("bad_method", "began cannot tell whether this start created a run. "
          + "Call it only on the result of starting a workflow, from a client or from a workflow");
    }
    return Context.request(Message.of("began").with("start", start), run).<Boolean>value(Codec.of(boolean.class), null);
  }

  /** Waits until the invocation ends, and returns its result or throws its error. */
  @Override
  public O result() throws X {
    if (undecided) throw new PawlError("bad_method", "a method or a workflow cannot wait for the result of startNewRun: "
        + "use delegate to start a child workflow with an id of its own");
    return Context.request(Message.of("attach").with("inv", id).with("start", start).with("run_token", runToken)).value(result, method);
  }

  /** Returns the current state of the invocation, without waiting for its end. */
  public Status status() {
    Described d = Context.request(Message.of("status").with("inv", id).with("run_token", runToken)).value(Codec.of(Described.class), null);
    return new Status(d.status, d.why == null ? "" : d.why, d.type + "/" + d.actor, d.method, d.step, d.attempts, d.deadline, d.progress);
  }

  /**
   * Asks the invocation to stop, and returns without waiting for its end. If it has already ended, nothing happens.
   *
   * <p>The waits and actions of the invocation, and of the methods that it called, throw the error {@code canceled}, which their code may
   * catch. Pawl interrupts the thread of a running action, and records a value that the action still returns. If you call this in a method of
   * an actor, the cancellation is recorded together with that method's outcome.
   *
   * @param reason a text for operators, or null
   */
  public void cancel(String reason) {
    stop(List.of(id), runToken, reason);
  }

  static void stop(List<String> ids, String runToken, String reason) {
    if (!ids.isEmpty()) Context.request(Message.of("stop").with("invs", ids).with("run_token", runToken).with("reason", reason)).await();
  }
}
