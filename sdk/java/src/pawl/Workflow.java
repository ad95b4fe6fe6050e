package pawl;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The base class of workflows. A workflow is a function that survives crashes and can wait for months, such as an order or a trial. Write the
 * function as the only public method of a subclass, and pass the class to {@link Pawl#serve}.
 *
 * <pre>{@code
 * public class Trial extends Workflow {
 *   public String run(String email) {
 *     sleep("trial", Duration.ofDays(3));
 *     return receive("paid", Payment.class, Duration.ofDays(7)).plan();
 *   }
 * }
 *
 * String plan = ref(Trial.class, "ann").start(Trial::run, "ann@example.org").result();
 * }</pre>
 *
 * <p>Each execution is a run, and the id of a run is its idempotency key. While the run is open, and for 7 days after it ends ({@link Keep}),
 * a start with the same id finds that run. If its input is different, its result is the error {@code key_reused}.
 *
 * <p>The function must be deterministic. After a crash or a long wait, Pawl replays it: the function runs again from the start on a new
 * object, and each finished step returns its recorded result. No action, call or tell is repeated. So use the network only in actions
 * ({@link Pawl#actOn}), and take times and random values from {@link Pawl#now}, {@link Pawl#random} and {@link Pawl#uuid}. Pawl identifies a
 * step by its name and its input, so the steps of a loop or of branches can share a name.
 *
 * <p>Keep state in local variables. The class may have only static fields, transient fields, and injected beans and settings.
 *
 * <p>If the function throws a {@link Failure}, the run fails and Pawl runs its undos (compensations). Pawl treats an undeclared
 * exception as a bug: it parks the run (pauses it until a fix or an operator's command) and runs no undo. After a cancellation, each wait
 * throws a {@link PawlError} with the code {@code canceled}.
 *
 * <p>For a wait of over two minutes ({@code PAWL_SUSPEND_AFTER}), the run leaves memory and waits on disk. To end the thread, the wait throws
 * an {@link Error}, so catch {@code Exception} and never {@code Throwable}. Your {@code finally} blocks run at that point, but cannot use
 * Pawl.
 *
 * <p>A run can have at most 10,000 steps. For an endless loop, end each round with a tail call to the workflow itself ({@link Ref#tail}). A
 * tell from a workflow is sent immediately. To call a workflow that another process hosts, describe it with an abstract subclass.
 */
public abstract class Workflow extends Actor {
  /** The code that {@link #parallelMap} runs for one item. */
  public interface Branch<I, O, X extends Exception> {
    O run(I item) throws X;
  }

  /** The code to which {@link #parallelAsCompleted} passes each item with its result, as soon as that item's branch ends. */
  public interface Arrival<I, O, X extends Exception> {
    void accept(I item, O result) throws X;
  }

  /** The name under which the engine knows the function of every workflow. */
  static final String METHOD = "@workflow";

  /** Creates the object for one attempt of a run. Pawl calls your constructor, so you do not have to. */
  protected Workflow() {}

  /** Does nothing, and cannot be overridden, because each attempt of a workflow gets a new object. */
  @Override
  protected final void activate() {}

  /** Does nothing, and cannot be overridden, because each attempt of a workflow gets a new object. */
  @Override
  protected final void deactivate() {}

  /**
   * Pauses the run for a duration. Use it instead of {@code Thread.sleep}: the time counts from when the run first reached this call, so a
   * restart does not extend it.
   *
   * @param name says why the run sleeps; operators see it
   */
  public static void sleep(String name, Duration duration) {
    timer(name, duration).await();
  }

  /** Pauses the run until a point in time. Like {@link #sleep}, it survives restarts. */
  public static void sleepUntil(String name, Instant time) {
    timer(name, time).await();
  }

  /**
   * Starts a durable timer, and returns without blocking. Pass the timer to {@link #any} to race it against an event or a child, or wait for
   * it with {@link #all} or {@link Question#await}.
   */
  public static Question<Void> timer(String name, Duration duration) {
    return Question.timer(name, new Message().with("after", Objects.requireNonNull(duration, "the duration of a sleep")));
  }

  /** Starts a durable timer that ends at a point in time, and returns without blocking. See {@link #timer(String, Duration)}. */
  public static Question<Void> timer(String name, Instant time) {
    return Question.timer(name, new Message().with("at", Objects.requireNonNull(time, "the end of a sleep")));
  }

  /**
   * Waits for the event (signal) with this name, and returns its value. Other code sends the event with {@link Ref#offer}. An event that
   * arrived before this call is buffered, so it is not lost.
   *
   * @param within the time limit, or null for none
   * @throws Expired if no event arrives in time
   */
  public static <T> T receive(String name, Class<T> answer, Duration within) {
    return Question.receive(name, Codec.of(answer), AnswerSchema.of(answer), within);
  }

  /**
   * Waits without a time limit for the event (signal) with this name, and returns its value. Other code sends the event with
   * {@link Ref#offer}, before or during the wait.
   */
  public static <T> T receive(String name, Class<T> answer) {
    return receive(name, answer, null);
  }

  /** Waits like {@link #receive(String, Class, Duration)}, for an event of a generic type such as {@code new TypeOf<List<Seat>>() {}}. */
  public static <T> T receive(String name, TypeOf<T> answer, Duration within) {
    return Question.receive(name, answer.codec(), AnswerSchema.ofAnswer(answer.shape()), within);
  }

  /**
   * Waits for several events with this name, and returns them in order. The {@link Batch} says when to stop collecting. The list has at least
   * one event, and further events wait for the next call. A batch counts as one step, however many events it has.
   *
   * @throws RejectedEvents if the type rejects some events, for example in its constructor. That exception has the other events. An event
   *     that does not even have the JSON shape of the type is skipped instead
   */
  public static <T> List<T> receiveBatch(String name, Class<T> event, Batch batch) {
    return askBatch(name, event, batch, null).await();
  }

  /**
   * Opens a wait like {@link #receiveBatch}, but returns without blocking. Use it to pass the wait to {@link #any}, or to reply to the senders
   * with {@link Question#reply}.
   *
   * @param within the time after which the batch ends at the latest, or null for none. If no event arrived by then, the wait throws
   *     {@link Expired}
   */
  public static <T> Question<List<T>> askBatch(String name, Class<T> event, Batch batch, Duration within) {
    return Question.askBatch(name, event, batch, within);
  }

  /**
   * Rejects the requests ({@link Ref#request}) with this name, both waiting and future ones, with the error {@code not_found}. Call it when
   * the run will not handle them any more, for example address changes after shipping. Otherwise their senders wait for as long as the run is
   * open.
   *
   * <p>The rejection lasts, also across tail calls, until the run waits for that name again. Events from {@link Ref#offer} are still buffered.
   */
  public static void refuseRequests(String name) {
    Run run = Context.inWorkflow("refuseRequests");
    Context.request(Message.of("refuse").with("name", name), run).await();
  }

  /**
   * Waits until all the given events, timers and children are done, and returns their results in the given order. Each {@link Result} has a
   * value or an error. Afterwards, {@link Question#await} on each of them returns immediately, with its own type.
   */
  public static <T> List<Result<T>> all(List<? extends Question<? extends T>> questions) {
    Question.awaitAll(questions);
    return questions.stream().map(question -> Question.<T>resultOf(question)).toList();
  }

  /** Waits until all the given events, timers and children are done, and returns their results in order. See {@link #all(List)}. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <T> List<Result<T>> all(Question<? extends T>... questions) {
    return all(List.of(questions));
  }

  /**
   * Waits until the first of the given events, timers and children is done, with a value or an error, and returns that one. Call
   * {@link Question#await} on it to get the value. Pawl records which one was first, so each replay agrees.
   *
   * <p>The other children are canceled, and this call returns only when they have ended. The other timers and waits for events
   * stay open. You can wait for them again, continue a wait by using its name again, or end it with {@link Question#close}.
   */
  public static <Q extends Question<?>> Q any(List<Q> questions) {
    return questions.get(Question.awaitAny(questions));
  }

  /** Waits until the first of the given events, timers and children is done, and returns that one. See {@link #any(List)}. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <Q extends Question<?>> Q any(Q... questions) {
    return any(List.of(questions));
  }

  /**
   * Runs code for each item concurrently, and returns the results in the order of the items. Use it instead of threads or parallel streams:
   * each branch belongs to the run, so it can run actions, call actors and wait.
   *
   * <p>Only the code inside actions runs at the same time. Otherwise the branches take turns: one runs until it waits for Pawl, and a replay
   * repeats that order. So shared variables need no locks. A branch must not wait for another with a lock or a future, because the run would
   * hang.
   *
   * <p>If branches throw, this method waits until all branches have ended, and then throws the exception of the earliest item in the list.
   */
  public static <I, O, X extends Exception> List<O> parallelMap(Collection<? extends I> items, Branch<I, O, X> code) throws X {
    return parallelMap(items, 0, code);
  }

  /**
   * Runs code for each item concurrently, like {@link #parallelMap(Collection, Branch)}, with at most {@code limit} branches at a time. A
   * limit of 0 means no limit.
   */
  public static <I, O, X extends Exception> List<O> parallelMap(Collection<? extends I> items, int limit, Branch<I, O, X> code) throws X {
    return new Branches<>(items, limit, code).run((item, result) -> {});
  }

  /**
   * Runs code for each item concurrently, like {@link #parallelMap}, and passes each result to {@code each} as soon as it is ready, one at a
   * time. At most {@code limit} branches run at a time; 0 means no limit.
   *
   * <p>The consumer may run actions, call actors and wait. If it throws, no further branch starts, and this method rethrows the exception when
   * the running branches have ended.
   */
  public static <I, O, X extends Exception> void parallelAsCompleted(Collection<? extends I> items, int limit, Branch<I, O, ? extends X> code, Arrival<I, O, ? extends X> each) throws X {
    new Branches<>(items, limit, code).run(each);
  }

  /**
   * Runs several pieces of code concurrently, and returns when all have ended. The rules of {@link #parallelMap} apply.
   *
   * <pre>{@code
   * parallel(() -> actOn("flight", airline::book, trip), () -> actOn("hotel", hotels::book, trip));
   * }</pre>
   */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <X extends Exception> void parallel(Pawl.Block<? extends X>... branches) throws X {
    Workflow.<Pawl.Block<? extends X>, Void, X>parallelMap(List.of(branches), branch -> {
      branch.run();
      return null;
    });
  }
}
