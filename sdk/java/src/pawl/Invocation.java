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

  Invocation(String id, Codec result, ActorMethod method) {
    this(id, result, method, null);
  }

  Invocation(String id, Codec result, ActorMethod method, Long start) {
    this.id = id;
    this.result = result;
    this.method = method;
    this.start = start;
  }

  public String id() {
    return id;
  }

  @Override
  public O result() throws X {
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
