package pawl;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The base of workflows: functions that may wait for months. A subclass has one public method, which is the function, and no
 * state. Its fields may only be injected beans and settings, static or transient. An abstract subclass describes a workflow
 * that another process hosts.
 *
 * <pre>{@code
 * public @Edition(3) class Trial extends Workflow {
 *   public String run(String email) {
 *     sleep("trial", Duration.ofDays(3));
 *     return receive("paid", Payment.class, Duration.ofDays(7)).plan();
 *   }
 * }
 *
 * String plan = ref(Trial.class, "ann").start(Trial::run, "ann@example.org").result();
 * }</pre>
 *
 * <p>The id of a run is its idempotency key: while the run is open, and for 7 days after its end ({@link Keep}), a start with
 * that id finds the run, whatever its input.
 *
 * <p>For a wait of over two minutes (PAWL_SUSPEND_AFTER), a run goes to disk. Its waits then throw an {@link Error}, which passes {@code catch
 * (Exception e)}. Finally blocks run, but cannot use Pawl. When the wait is over, the function runs again from its top, on a new
 * object, and finds the results of all that it has done. So it must take the same steps with the same inputs: use the network
 * only in actions, and take the time and random values from {@link Pawl#now}, {@link Pawl#random} and {@link Pawl#uuid}. A replay
 * repeats no call and no tell, and a tell is sent immediately.
 *
 * <p>A step is found by its name and its input ({@link Pawl#actOn}), so loops and branches need no names of their own.
 * A run has at most 10,000 steps: an endless loop continues with a tail call to itself.
 * After a cancel, each wait throws a {@link PawlError} with the code {@code canceled}.
 */
public abstract class Workflow extends Actor {
  /** The code of one branch of {@link #parallelMap}. */
  public interface Branch<I, O, X extends Exception> {
    O run(I item) throws X;
  }

  /** The code that takes the result of a branch of {@link #parallelAsCompleted}. */
  public interface Arrival<I, O, X extends Exception> {
    void accept(I item, O result) throws X;
  }

  /** The name under which the engine knows the function of every workflow. */
  static final String METHOD = "@workflow";

  protected Workflow() {}

  /** A workflow has no hooks, since each attempt has an object of its own. */
  @Override
  protected final void activate() {}

  @Override
  protected final void deactivate() {}

  /** Waits for a duration, counted from the first time that the run came here. The name says why, and operators see it. */
  public static void sleep(String name, Duration duration) {
    timer(name, duration).await();
  }

  /** Waits until a time. */
  public static void sleepUntil(String name, Instant time) {
    timer(name, time).await();
  }

  /** Begins a {@link #sleep}, and does not wait. Pass the result to {@link #any} or {@link #all}, or await it. */
  public static Question<Void> timer(String name, Duration duration) {
    return Question.timer(name, new Message().with("after", Objects.requireNonNull(duration, "the duration of a sleep")));
  }

  public static Question<Void> timer(String name, Instant time) {
    return Question.timer(name, new Message().with("at", Objects.requireNonNull(time, "the end of a sleep")));
  }

  /**
   * Asks a question without a subject, and waits for its answer, such as an {@link Ref#offer} with this name.
   *
   * @param within the time limit, or null for none
   * @throws Expired if no answer has come in time
   */
  public static <T> T receive(String name, Class<T> answer, Duration within) {
    return Question.receive(name, Codec.of(answer), AnswerSchema.of(answer), within);
  }

  public static <T> T receive(String name, Class<T> answer) {
    return receive(name, answer, null);
  }

  /** The answer has a generic type: {@code new TypeOf<List<Seat>>() {}}. */
  public static <T> T receive(String name, TypeOf<T> answer, Duration within) {
    return Question.receive(name, answer.codec(), AnswerSchema.ofAnswer(answer.shape()), within);
  }

  /**
   * Waits for the events with a name, and returns at least one, in their order. It is one step, whatever the number of events. Further
   * events wait for the next batch. If the type rejects some events, it throws {@link RejectedEvents}, which has the others.
   */
  public static <T> List<T> receiveBatch(String name, Class<T> event, Batch batch) {
    return askBatch(name, event, batch, null).await();
  }

  /**
   * Begins a {@link #receiveBatch}, and does not wait. It is for {@link #any} and {@link Question#reply}.
   *
   * @param within the time at which the batch ends at the latest, with {@link Expired} if it has no event; or null for none
   */
  public static <T> Question<List<T>> askBatch(String name, Class<T> event, Batch batch, Duration within) {
    return Question.askBatch(name, event, batch, within);
  }

  /**
   * Refuses the requests with a name, which would otherwise wait for as long as the run is open. The requests that wait, and all later
   * ones, get the error not_found. That holds over tail calls, until the run asks for the name again. A plain offer still waits.
   */
  public static void refuseRequests(String name) {
    Run run = Context.inWorkflow("refuseRequests");
    run.link.need("requests");
    Context.request(Message.of("refuse").with("name", name), run).await();
  }

  /**
   * Waits until all the questions, timers and delegates have their answers, and returns them in that order, each with its value
   * or its error. Afterwards {@link Question#await} returns each answer at once, with its own type.
   */
  public static <T> List<Result<T>> all(List<? extends Question<? extends T>> questions) {
    Question.awaitAll(questions);
    return questions.stream().map(question -> Question.<T>resultOf(question)).toList();
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <T> List<Result<T>> all(Question<? extends T>... questions) {
    return all(List.of(questions));
  }

  /**
   * Waits for the first answer, which may be an error, and returns the question, timer or delegate that has it. Its {@link
   * Question#await} then returns at once. Which one was first is recorded.
   *
   * <p>The other delegates are cancelled, and in edition 3 the wait lasts until they have ended.
   * The other timers and questions stay open: wait for them again, or ask again with the
   * name of such a question to continue it.
   */
  public static <Q extends Question<?>> Q any(List<Q> questions) {
    return questions.get(Question.awaitAny(questions));
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <Q extends Question<?>> Q any(Q... questions) {
    return any(List.of(questions));
  }

  /**
   * Runs a branch for each item, side by side, and returns the results in the order of the items. Unlike the code of other
   * threads, a branch belongs to the run: it can act, call and wait.
   *
   * <p>The branches take turns: one runs until it waits for Pawl, and a replay has the same turns. So the variables that they share
   * need no locks, and they must not wait for each other with locks or futures. Only the code of their actions runs at the same time.
   * When all branches have ended, this throws the exception of the first one in the list that has failed.
   */
  public static <I, O, X extends Exception> List<O> parallelMap(Collection<? extends I> items, Branch<I, O, X> code) throws X {
    return parallelMap(items, 0, code);
  }

  /** At most limit branches are under way at a time; 0 is no limit. */
  public static <I, O, X extends Exception> List<O> parallelMap(Collection<? extends I> items, int limit, Branch<I, O, X> code) throws X {
    return new Branches<>(items, limit, code).run((item, result) -> {});
  }

  /**
   * Runs branches as {@link #parallelMap} does, and passes their results on as they come, one at a time. The code that takes
   * them may act, call and wait. If it throws, no further branch is started, and its exception follows the end of the others.
   */
  public static <I, O, X extends Exception> void parallelAsCompleted(Collection<? extends I> items, int limit, Branch<I, O, ? extends X> code, Arrival<I, O, ? extends X> each) throws X {
    new Branches<>(items, limit, code).run(each);
  }

  /** Runs different branches side by side, as {@link #parallelMap} does. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <X extends Exception> void parallel(Pawl.Block<? extends X>... branches) throws X {
    Workflow.<Pawl.Block<? extends X>, Void, X>parallelMap(List.of(branches), branch -> {
      branch.run();
      return null;
    });
  }
}
