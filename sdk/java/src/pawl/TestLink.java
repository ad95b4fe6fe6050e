package pawl;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The link of one test: an exploration without deaths, whose scenario never ends.
 *
 * <p>An exploration stands still while its scenario runs, and skips time while the scenario has any unanswered request. But a test also waits for
 * mocks and for HTTP, and has requests on other threads. So this link sets the pace: it keeps a short advance, the tick, unanswered. It leaves
 * the tick out only while the test's thread and all hosted code wait for Pawl, and the engine then skips to its next timer.
 */
final class TestLink extends VirtualLink {
  private static final long TICK_MILLIS = 20;

  /** An unanswered request, with the context and the thread of the code that has made it. */
  private record Sent(CompletableFuture<Message> done, Context context, Thread thread) {
    boolean isAwaited() {
      return !done.isDone() && done.getNumberOfDependents() > 0;
    }
  }

  /** An advance of the test, which takes the place of a tick. */
  private record Jump(Duration by, CompletableFuture<Message> done) {}

  private final Thread test; // or null
  private final Semaphore activity = new Semaphore(0); // ends the pause between two ticks
  private final List<Sent> sent = new ArrayList<>(); // guarded by this, as the next one
  private final Queue<Jump> jumps = new ArrayDeque<>();
  private CompletableFuture<Message> tick = CompletableFuture.completedFuture(null); // only the reader uses this one and the next
  private long tickedAt = System.nanoTime();

  TestLink(Options options, Thread test) {
    super(List.of("--explore", "--failures=0", "--unbounded"), "", options);
    this.test = test;
    closed.thenRun(this::failJumps);
  }

  @Override
  synchronized Reply request(Message m, Run run, CompletableFuture<Message> done) {
    sent.removeIf(request -> request.done.isDone());
    sent.add(new Sent(done, Context.get(), Thread.currentThread()));
    activity.release();
    return super.request(m, run, done);
  }

  /** An advance in an action plays a slow request. The engine takes any advance for such a one while an action runs, so the test's own waits for rest. */
  @Override
  void advance(Duration by) {
    if (Context.get().run() != null) {
      super.advance(by);
      return;
    }
    var jump = new Jump(by, new CompletableFuture<>());
    synchronized (this) {
      if (failure != null) throw new PawlError(failure.code(), failure.getMessage());
      jumps.add(jump);
    }
    activity.release();
    new Reply(null, null, jump.done).await();
  }

  private synchronized void failJumps() {
    jumps.forEach(jump -> jump.done.complete(new Message().with("error", failure.problem)));
  }

  @Override
  void handle(Message m) throws IOException {
    if (leaving) return;
    boolean ticked = !tick.isDone();
    switch (m.text("op")) {
      case "scenario" -> greet();
      case "report" -> throw ended(m);
      default -> super.handle(m);
    }
    if (!tick.isDone() || m.text("op").equals("scenario")) return;
    if (ticked) rest();
    tickUnlessSkipping();
  }

  private static PawlError ended(Message report) {
    var error = new PawlError("bad_method", "the engine of this test has ended: " + report.<Message>get("error").text("message").replaceFirst("\nto repeat only .*", ""));
    Log.error(error.getMessage(), null); // the test may be waiting for something else
    return error;
  }

  private void rest() {
    Unchecked.call(() -> activity.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS));
    activity.drainPermits();
  }

  private synchronized void tickUnlessSkipping() {
    boolean atRest = atRest();
    Jump jump = atRest ? jumps.poll() : null;
    if (atRest && jump == null && sent.stream().anyMatch(request -> request.thread == test && request.isAwaited())) return;
    Duration passed = Duration.ofMillis(Math.min(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - tickedAt), TICK_MILLIS));
    tickedAt = System.nanoTime();
    tick = jump != null ? jump.done : new CompletableFuture<>();
    super.request(Message.of("advance").with("within", jump != null ? jump.by : passed), null, tick);
  }

  @Override
  synchronized boolean atRest() {
    return runs.values().stream().allMatch(run -> run.isWorkflow() && run.turns.allWait()
        || sent.stream().anyMatch(request -> request.context.run() == run && request.context.workflow() == null && request.isAwaited()));
  }

  /** Ends the engine at once, since its data end with it. */
  @Override
  synchronized void leave(Duration within) {
    leaving = true;
    if (connection != null) connection.end();
  }

  @Override
  void pause(IOException why) throws IOException {
    if (!leaving) throw why;
  }
}
