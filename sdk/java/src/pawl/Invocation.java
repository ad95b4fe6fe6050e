package pawl;

import java.time.Instant;
import java.util.List;

/**
 * An invocation that is recorded. Any process can wait for it by its id: {@link Pawl#attach}. The result of a client's start belongs to
 * the run that the start has begun or found, and throws the error {@code not_found} once a later run has the id.
 */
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
  private final String runToken; // names the run that the start has begun or found, or is null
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

  public String id() {
    return id;
  }

  /**
   * Returns whether the start of a workflow has begun a run. If not, it has found the run of another start, and has dropped its input.
   * It throws the error {@code bad_method} if that is unknown, as in a method.
   *
   * <p>In a workflow of edition 3 each call is a step. If such a workflow does not ask, and its start finds an ended run or a run with
   * another input, operators get a report with the code {@code dropped_start}.
   */
  public boolean began() {
    if (began != null) return began;
    Run run = start == null ? null : Context.maybeRunning("began");
    if (run == null || !run.has(Rule.START_REPLIES)) {
      throw new PawlError("bad_method", "began cannot tell whether this start created a run. "
          + "Call it only on the result of starting a workflow, from a client or from a workflow of edition 3. It needs an engine newer than 0.7");
    }
    run.link.need("own_runs");
    return Context.request(Message.of("began").with("start", start), run).<Boolean>value(Codec.of(boolean.class), null);
  }

  @Override
  public O result() throws X {
    if (undecided) throw new PawlError("bad_method", "a method or a workflow cannot wait for the result of startNewRun: "
        + "use delegate to start a child workflow with an id of its own");
    return Context.request(Message.of("attach").with("inv", id).with("start", start).with("run_token", runToken)).value(result, method);
  }

  /** Describes the invocation, without waiting for its end. */
  public Status status() {
    Context.need("cancel");
    Described d = Context.request(Message.of("status").with("inv", id).with("run_token", runToken)).value(Codec.of(Described.class), null);
    return new Status(d.status, d.why == null ? "" : d.why, d.type + "/" + d.actor, d.method, d.step, d.attempts, d.deadline, d.progress);
  }

  /**
   * Ends the waits and actions of the invocation and of its callees, with the error {@code canceled}, which they may catch.
   * The thread of a running action is interrupted, and a value that it still returns is recorded. It does not wait for the
   * end, and does nothing after it. In a method it is recorded with the outcome. The reason may be null.
   */
  public void cancel(String reason) {
    stop(List.of(id), runToken, reason);
  }

  static void stop(List<String> ids, String runToken, String reason) {
    Context.need("cancel");
    if (!ids.isEmpty()) Context.request(Message.of("stop").with("invs", ids).with("run_token", runToken).with("reason", reason)).await();
  }
}
