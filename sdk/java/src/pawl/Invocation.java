package pawl;

import java.time.Instant;
import java.util.List;

/** An invocation that is recorded. Any process can wait for it by its id: {@link Pawl#attach}. */
public final class Invocation<O, X extends Exception> implements Pending<O, X> {
  /**
   * An invocation as it is now. The status is one of scheduled, queued, running, waiting, retrying, parked, failed, done
   * and canceled. Why explains why it has not ended, or with which error it has. The deadline may be null. The progress is null
   * unless it waits for many.
   */
  public record Status(String status, String why, String actor, String method, long step, long attempts, Instant deadline, Progress progress) {}

  /** How many of the answers that an invocation waits for are there, and how many of those are errors. */
  public record Progress(long answered, long failed, long total) {}

  private record Described(String status, String why, String type, String actor, String method, long step, long attempts, Instant deadline, Progress progress) {}

  private final String id;
  private final Codec result;
  private final ActorMethod method; // or null
  private final Long start; // the number of the request with which a workflow has started the invocation, or null
  private final Boolean began; // or null
  private final boolean undecided; // a method has asked for a new run, and the id may still have the last run

  Invocation(String id, Codec result, ActorMethod method) {
    this(id, result, method, null, null, false);
  }

  Invocation(String id, Codec result, ActorMethod method, Long start, Boolean began, boolean undecided) {
    this.id = id;
    this.result = result;
    this.method = method;
    this.start = start;
    this.began = began;
    this.undecided = undecided;
  }

  public String id() {
    return id;
  }

  /**
   * Returns whether the start of a workflow has begun a run. If not, it has found the run of another start, and has dropped its input.
   * It throws the error {@code bad_method} if that is unknown, as in a method or a workflow.
   */
  public boolean began() {
    if (began != null) return began;
    throw new PawlError("bad_method", "it is unknown whether a run has begun: only the start of a workflow outside of methods and workflows learns that, from an engine newer than 0.7");
  }

  @Override
  public O result() throws X {
    if (undecided) throw new PawlError("bad_method", "a method or a workflow cannot wait for startNewRun: delegate to a run with an id of its own");
    return Context.request(Message.of("attach").with("inv", id).with("start", start)).value(result, method);
  }

  /** Describes the invocation, without waiting for its end. */
  public Status status() {
    Context.need("cancel");
    Described d = Context.request(Message.of("status").with("inv", id)).value(Codec.of(Described.class), null);
    return new Status(d.status, d.why == null ? "" : d.why, d.type + "/" + d.actor, d.method, d.step, d.attempts, d.deadline, d.progress);
  }

  /**
   * Ends the waits and actions of the invocation and of its callees, with the error {@code canceled}, which they may catch.
   * The thread of a running action is interrupted, and a value that it still returns is recorded. It does not wait for the
   * end, and does nothing after it. In a method it is recorded with the outcome. The reason may be null.
   */
  public void cancel(String reason) {
    stop(List.of(id), reason);
  }

  static void stop(List<String> ids, String reason) {
    Context.need("cancel");
    if (!ids.isEmpty()) Context.request(Message.of("stop").with("invs", ids).with("reason", reason)).await();
  }
}
