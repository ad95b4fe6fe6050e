package pawl;

import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The static functions of Pawl. Use them with {@code import static pawl.Pawl.*}. All are safe for concurrent use.
 *
 * <ul>
 *   <li>To run your code, pass your {@link Workflow} and {@link Actor} classes to {@link #serve}.
 *   <li>To start a workflow or call an actor, get a {@link Ref} from {@link #ref}.
 *   <li>To call another system from a workflow or an actor, wrap the call in an action: {@link #actOn}.
 * </ul>
 */
public final class Pawl {
  /**
   * The code of an action, for {@link #act}. Pawl may run it several times, and passes the same key in every attempt. Send that key to the
   * other service as the idempotency key, so that a retry does not repeat the effect.
   */
  public interface Action<T> extends Serializable {
    T run(String key) throws Exception;
  }

  /**
   * The code of an action that has no result, for {@link #act}. If its last call returns a publisher such as a {@code Mono}, Pawl subscribes
   * and waits for the end. Pawl also waits for a future.
   */
  public interface VoidAction extends Serializable {
    void run(String key) throws Exception;
  }

  /**
   * The code of an action that takes an input, for {@link #actOn}. The key is the same in every attempt: send it to the other service as the
   * idempotency key.
   */
  public interface ActionOn<I, T, X extends Exception> extends Serializable {
    T run(I input, String key) throws X;
  }

  /** The code of an action that takes an input and has no result, for {@link #actOn}. See {@link VoidAction} for code that ends with a future. */
  public interface VoidActionOn<I, X extends Exception> extends Serializable {
    void run(I input, String key) throws X;
  }

  /** A lambda that returns a value and may throw a checked exception, for {@link #withLabel}. */
  public interface Code<T, X extends Exception> {
    T run() throws X;
  }

  /** A lambda that returns nothing and may throw a checked exception, for example for {@link #cleanUp} or {@link Workflow#parallel}. */
  public interface Block<X extends Exception> {
    void run() throws X;
  }

  /** A hook that was added with {@link #around}. Close the registration to remove the hook. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Identifies the running method or workflow, for your log lines. Get it from {@link #current}.
   *
   * @param actor the type and the id, such as {@code Account/ann}
   * @param method the name of the method
   * @param invocation the id of the invocation, which the {@code pawl} command accepts
   * @param step the number of the step within the invocation
   * @param attempt the number of the attempt of this step
   */
  public record Current(String actor, String method, String invocation, long step, long attempt) {}

  /**
   * The state of this process, for health checks and metrics. Get it from {@link #status}.
   *
   * @param connected whether the process is connected to the engine, and is not shutting down
   * @param actors the number of actors in memory
   * @param runs the number of methods and workflows that are executing in this process
   * @param requests the number of requests that are waiting for the engine's response
   */
  public record Status(boolean connected, int actors, int runs, int requests) {}

  private Pawl() {}

  /**
   * Sets the engine that this process uses, and other options. You need it only if the environment variable {@code PAWL_ENGINE} does not name
   * the engine. With neither, Pawl stores its data in {@code ./data}.
   *
   * <p>Call it before any other use of Pawl, or after {@link #close}.
   *
   * @throws IllegalStateException if Pawl is already connected
   */
  public static void connect(Options options) {
    App.connect(options);
  }

  /**
   * Makes this process a worker for these workflows, actors and undo functions. It returns as soon as the engine knows the classes, and then
   * runs their work in the background until you call {@link #close} or the program ends. If your {@code main} has nothing else to do, call
   * {@link #await} next.
   *
   * <p>The JVM exits if an operator drains the process ({@code pawl drain}) or the engine is lost for good, unless a thread is waiting in
   * {@link #await}.
   *
   * <p>Each class needs a constructor without parameters. To inject services, use {@link #serve(Actor.Factory, Collection)}.
   */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static void serve(Class<? extends Actor>... classes) {
    serve(Actor.Factory.PLAIN, List.of(classes));
  }

  /**
   * Makes this process a worker, like {@link #serve(Class...)}, for classes whose objects your factory creates. Use it to pass services to
   * constructors. Pawl immediately creates one object of each class, to check its fields.
   */
  public static void serve(Actor.Factory factory, Collection<Class<? extends Actor>> classes) {
    App.serve(classes.stream().map(c -> Hosted.of(c, factory)).toList());
  }

  /**
   * Blocks until this worker stops: on SIGTERM, Ctrl-C, {@link #close} or {@code pawl drain}. Call it after {@link #serve} to keep the JVM
   * alive.
   *
   * @throws PawlError if the engine is lost for good
   */
  public static void await() {
    App.await();
  }

  /**
   * Disconnects from the engine, after giving running methods up to 7 seconds to finish. By default a shutdown hook calls it for you. See
   * {@link #close(Duration)}.
   */
  public static void close() {
    close(App.GRACE);
  }

  /**
   * Disconnects from the engine, after giving running methods up to this much time to finish. A method that takes longer is not lost: it runs
   * again, in another worker or after the restart.
   */
  public static void close(Duration within) {
    App.close(within);
  }

  /**
   * Checks, before you deploy, whether these classes are compatible with the stored data and the open runs. It returns one sentence for each
   * problem, such as a stored field that a class no longer has. An empty list means that it found none. It does not host the classes.
   *
   * <p>It also replays the open runs of the workflows as {@link #rehearse} does, and prints a summary. The environment variable
   * {@code PAWL_CHECK_SAMPLE} limits the runs per workflow. If a workflow with open runs needs a factory, this method cannot replay them and
   * returns that as a problem: use {@link #check(Actor.Factory, Collection, String...)}.
   *
   * @param ignore the types ({@code "Cart"}), and the fields, methods and steps ({@code "Order.note"}), that you changed on purpose
   */
  public static List<String> check(Collection<Class<? extends Actor>> classes, String... ignore) {
    return Check.of(classes, List.of(ignore));
  }

  /** Checks a release before you deploy it, like {@link #check(Collection, String...)}, for classes whose objects your factory creates. */
  public static List<String> check(Actor.Factory factory, Collection<Class<? extends Actor>> classes, String... ignore) {
    return Check.ofLayouts(Rehearser.code(factory, classes), List.of(ignore));
  }

  /**
   * Predicts what the open and parked runs of these workflows would do if you deployed this code. It replays the recorded steps of each run.
   * No action is executed, and no run changes.
   *
   * @param sample the most open runs to replay per workflow, and likewise the most parked runs; 0 replays all
   * @param ignore the names that you changed on purpose, as for {@link #check}
   */
  public static Rehearsal rehearse(Actor.Factory factory, Collection<Class<? extends Actor>> classes, int sample, String... ignore) {
    return Rehearser.ofEngine(Rehearser.code(factory, classes), sample, List.of(ignore));
  }

  /**
   * Predicts what one saved run would do on this code. Write the file with {@code pawl invocations save}. The application's engine is not
   * used, so you can keep the file as a regression test.
   */
  public static Rehearsal rehearse(Actor.Factory factory, Collection<Class<? extends Actor>> classes, Path file, String... ignore) {
    return Unchecked.call(() -> Rehearser.ofFile(Rehearser.code(factory, classes), file, List.of(ignore)));
  }

  /** Returns whether this process is connected and how busy it is, for health checks and metrics. */
  public static Status status() {
    return App.status();
  }

  /**
   * Returns a reference to the actor or the workflow run with this id. It sends nothing. You never create an actor: it exists as soon as you
   * call it.
   *
   * <pre>{@code
   * int balance = ref(Account.class, "ann").call(Account::deposit, 500);
   * ref(Order.class, "17").start(Order::place, 2500);
   * }</pre>
   */
  public static <A extends Actor> Ref<A> ref(Class<A> type, String id) {
    return new Ref<>(type, id);
  }

  /**
   * Returns a reference to the running actor or workflow itself. Write {@code ref(this)}, for example to schedule one of the actor's own
   * methods.
   */
  @SuppressWarnings("unchecked")
  public static <A extends Actor> Ref<A> ref(A actor) {
    return ref((Class<A>) actor.getClass(), actor.id());
  }

  /** Returns a query for the runs of a workflow. Use it to list runs, read their steps, wait for their undos, or redo a run. */
  public static Runs runs(Class<? extends Workflow> workflow) {
    return new Runs(workflow);
  }

  /** Lists all schedules of a workflow, ordered by id and name. For those of one id, use {@link Ref#schedules}. */
  public static List<ScheduleInfo> schedules(Class<? extends Workflow> workflow) {
    return Schedules.list(Shape.nameOf(workflow), null);
  }

  /**
   * Sets a label on the current run of a {@link Workflow}, so that you can find the run with {@link Runs#label}. A value of null or "" removes
   * the label.
   *
   * <p>Setting a label is not a step, so you can add this call while runs are open. The label is not passed on to calls or children: for that,
   * use {@link #withLabel}. A run may use 32 keys, and each key or value may have 256 bytes.
   */
  public static void setLabel(String key, String value) {
    Runs.setLabel(key, value);
  }

  /**
   * Adds an entry to the log of the current run of a {@link Workflow}, which clients read with {@link Ref#follow(Class, String)}. Each entry is
   * stored once, also after a crash. It replaces the text that finished actions have shown with {@link #preview}.
   *
   * <p>In the workflow's own code, this is a step like a tell, and the entry is stored at once. Inside an action it is no step: the entry is
   * stored together with the action's result, and dropped if the attempt fails.
   */
  public static void append(Object entry) {
    RunLog.append(entry);
  }

  /**
   * Streams temporary text, such as a model's tokens, to the clients that follow the current run. Call it inside an action of a
   * {@link Workflow}. The text is never stored. It disappears if the attempt fails, and otherwise when the run appends an entry, ends, or leaves
   * memory for a wait. Pawl drops the text beyond 1 MiB, and tells clients with {@link Update.Preview#cut}.
   */
  public static void preview(String text) {
    RunLog.preview(text);
  }

  /**
   * Returns the index of an actor's field, with which you can find and count actors by that field's value. Declare the index with
   * {@link Indexed}.
   */
  public static <A extends Actor, V> Index<A, V> index(Class<A> type, String field, Class<V> values) {
    return new Index<>(type, field, Codec.of(values), new Message());
  }

  /**
   * Returns a handle for the invocation with this id, so that any process can wait for its result or cancel it. The id comes from
   * {@link Invocation#id}. If the invocation fails, {@code result()} throws a {@link Failure} with the error's code.
   */
  public static <O> Invocation<O, RuntimeException> attach(String id, Class<O> result) {
    return new Invocation<>(id, Codec.of(result), null);
  }

  /** Returns a handle for the invocation with this id, whose result has a generic type. See {@link #attach(String, Class)}. */
  public static <O> Invocation<O, RuntimeException> attach(String id, TypeOf<O> result) {
    return new Invocation<>(id, result.codec(), null);
  }

  /**
   * Runs an action: code that touches another system, and whose result Pawl records. When the method or workflow runs again, for example after
   * a crash, it gets the recorded result and the code is skipped. In a {@link Workflow}, prefer {@link #actOn}, which also records the input.
   *
   * <p>If the process dies before the result is recorded, the code runs again with the same key. So send that key to the other service as the
   * idempotency key.
   *
   * <p>What happens after an exception depends on its class, also when it is the cause of a future's exception:
   *
   * <ul>
   *   <li>A {@link Failure} is a declared (non-retryable) error, such as a declined card. It says that the action had no effect. Pawl records
   *       it, drops the action's undo, and throws it to your code.
   *   <li>After a network error or a {@link Retry}, Pawl runs the code again.
   *   <li>After a programming error such as a NullPointerException, in code that has not used its key, a retry could repeat the effect. So Pawl
   *       parks the invocation until the next release, unless the action is declared as a read or as safe to repeat.
   *   <li>After any other exception, Pawl also runs the code again, and your code does not see the exception.
   * </ul>
   *
   * <p>Suppose one attempt times out, and the next one throws a Failure. The first attempt may have taken effect, so Pawl keeps the undo and
   * the key. Your code then gets a RuntimeException that is not a Failure: see {@link #outcomeUnknown}.
   *
   * <p>If anything other than a cancellation interrupts the thread, the attempt counts as failed whatever it returns, and the code runs again.
   * A result that Pawl cannot encode as the given type parks the invocation.
   *
   * @param name the name of the step. In a method of an actor, each action needs its own name
   * @param undo the compensation, which Pawl runs if the invocation later fails with a declared error or is canceled; or null. See
   *     {@link #undo}
   * @param limit a limit for which each attempt waits, or null
   */
  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo, Limit limit) {
    return Actions.perform(name, Codec.of(result), code, undo, limit);
  }

  /**
   * Runs an action with options: one {@link Backoff}, one {@link Declaration}, and up to four {@link Limit}s, for which each attempt waits.
   * The undo may be null. See {@link #act(String, Class, Action, Target, Limit)} for retries and errors.
   */
  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo, ActOption option, ActOption... more) {
    return Actions.perform(name, Codec.of(result), code, undo, option, more);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo) {
    return act(name, result, code, undo, null);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static <T> T act(String name, Class<T> result, Action<T> code) {
    return act(name, result, code, null);
  }

  /**
   * Saves how far a long action is, so that a retry does not start over. Call it inside the action, with data of at most 64 KiB. The next
   * attempt of the action has the same key, and reads the value with {@link #savedProgress}.
   *
   * <p>It does not wait for the write, so a crash can lose the newest values. If that matters, use {@link #commitProgress}.
   *
   * <p>After a cancellation, a timeout of the attempt or a lost connection, it sends the value and then throws, so that your loop ends.
   *
   * <p>Pawl assumes that an action which saved progress had an effect. So if the action later throws a {@link Failure}, it is in doubt (it may
   * or may not have taken effect), and keeps its undo, its key and its progress.
   */
  public static void saveProgress(Object progress) {
    ActionTry.save("saveProgress", progress, false);
  }

  /**
   * Saves progress like {@link #saveProgress}, but returns only when no crash can lose the value. Use it for a value that you must not lose,
   * such as the id of a job that you started.
   */
  public static void commitProgress(Object progress) {
    ActionTry.save("commitProgress", progress, true);
  }

  /**
   * Returns the value that earlier attempts of the running action last passed to {@link #saveProgress}, or empty if they saved nothing. If the
   * value does not decode as the type, or the type lacks one of its fields, Pawl parks the invocation.
   */
  public static <T> Optional<T> savedProgress(Class<T> type) {
    return ActionTry.saved(Codec.of(type));
  }

  /**
   * Returns the progress that the action being undone saved last, such as the id of a job that the undo must stop. Call it in an
   * {@link UndoFunction}, or inside an action of a method that runs as an undo.
   *
   * <p>It is empty if that action saved nothing, or returned a result. For the undo's own progress, use {@link #savedProgress}. If the value
   * does not decode as the type, Pawl parks the undo.
   */
  public static <T> Optional<T> undoneProgress(Class<T> type) {
    return ActionTry.undone(Codec.of(type));
  }

  /**
   * Returns a fencing token for the current attempt of the action. Call it inside the action, on its thread.
   *
   * <p>Suppose an attempt times out, and its write reaches your store after the write of the retry. To be safe from that, send the token with
   * each write, and let the store reject a token that is less than that of its last write. A token is greater than the token of every attempt
   * that started earlier on the same actor or run, in any action, method or process.
   *
   * <p>A token has 36 characters. Store and compare it as a string.
   */
  public static String tryToken() {
    return ActionTry.token();
  }

  /**
   * Deletes the running actor's stored fields, maps and logs, so that it has the state of a new actor. The fields get their initial values
   * immediately. Like any write, the deletion is recorded only if the method succeeds. A workflow cannot call it.
   *
   * <p>The positions of a log start again at 1, and clients that follow the log get an {@link Update.Gap}. Transient fields, schedules,
   * subscriptions and queued requests stay.
   */
  public static void clearState() {
    Run run = Context.running("clearState");
    if (run.isWorkflow()) {
      throw new PawlError("bad_method", "clearState is for actors, and a workflow has no state: use @Keep to limit how long an ended run stays");
    }
    run.instance.clear(run);
  }

  /**
   * Runs an action whose result has a generic type, such as {@code new TypeOf<List<Receipt>>() {}}. The undo may be null. See
   * {@link #act(String, Class, Action, Target, Limit)} for retries and errors.
   */
  public static <T> T act(String name, TypeOf<T> result, Action<T> code, Target<?, ?> undo, ActOption... options) {
    return Actions.perform(name, result.codec(), code, undo, null, options);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static <T> T act(String name, TypeOf<T> result, Action<T> code) {
    return act(name, result, code, null);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static void act(String name, VoidAction code, Target<?, ?> undo, Limit limit) {
    act(name, code, undo, limit, new ActOption[0]);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static void act(String name, VoidAction code, Target<?, ?> undo, ActOption option, ActOption... more) {
    Actions.performVoid(name, code, undo, option, more);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static void act(String name, VoidAction code, Target<?, ?> undo) {
    act(name, code, undo, null);
  }

  /**
   * Runs an action, whose result Pawl records so that a replay skips the code. See {@link #act(String, Class, Action, Target, Limit)} for
   * keys, retries and errors.
   */
  public static void act(String name, VoidAction code) {
    act(name, code, null);
  }

  /**
   * Runs an action: code that touches another system, and whose input and result Pawl records. When the workflow or method runs again, for
   * example after a crash, it gets the recorded result and the code is skipped.
   *
   * <pre>{@code
   * Receipt receipt = actOn("charge", Receipt.class, bank::charge, order, undo(Refund.class));
   * }</pre>
   *
   * <p>The code gets the input and an idempotency key. Send the key to the other service, because Pawl retries the code with the same key
   * after a crash or an exception. To stop the retries, throw a {@link Failure}, which says that the action had no effect.
   * {@link #act(String, Class, Action, Target, Limit)} has the full rules.
   *
   * <p>A {@link Workflow} looks up the recorded result by name and input, so it never gets the result that belongs to a different order.
   *
   * @param name the name of the step. In a method of an actor, each action needs its own name
   * @param input a value that Pawl can store as JSON. Operators can see it. Each attempt gets its own copy
   * @param undo the compensation, which Pawl runs if the invocation later fails with a declared error or is canceled; or null. See
   *     {@link #undo}
   * @param options one {@link Backoff}, one {@link Declaration}, and up to four {@link Limit}s
   */
  public static <I, T, X extends Exception> T actOn(String name, Class<T> result, ActionOn<I, T, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    return Actions.performOn(name, Codec.of(result), code, input, undo, options);
  }

  /**
   * Runs an action, whose input and result Pawl records so that a replay skips the code. The code gets the input and an idempotency key. Pawl
   * retries it after any exception except a {@link Failure}. See {@link #actOn(String, Class, ActionOn, Object, Target, ActOption...)}.
   */
  public static <I, T, X extends Exception> T actOn(String name, Class<T> result, ActionOn<I, T, X> code, I input) throws X {
    return actOn(name, result, code, input, null);
  }

  /**
   * Runs an action, whose input and result Pawl records so that a replay skips the code. The code gets the input and an idempotency key. Pawl
   * retries it after any exception except a {@link Failure}. See {@link #actOn(String, Class, ActionOn, Object, Target, ActOption...)}.
   */
  public static <I, T, X extends Exception> T actOn(String name, TypeOf<T> result, ActionOn<I, T, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    return Actions.performOn(name, result.codec(), code, input, undo, options);
  }

  /**
   * Runs an action, whose input and result Pawl records so that a replay skips the code. The code gets the input and an idempotency key. Pawl
   * retries it after any exception except a {@link Failure}. See {@link #actOn(String, Class, ActionOn, Object, Target, ActOption...)}.
   */
  public static <I, T, X extends Exception> T actOn(String name, TypeOf<T> result, ActionOn<I, T, X> code, I input) throws X {
    return actOn(name, result, code, input, null);
  }

  /**
   * Runs an action, whose input and result Pawl records so that a replay skips the code. The code gets the input and an idempotency key. Pawl
   * retries it after any exception except a {@link Failure}. See {@link #actOn(String, Class, ActionOn, Object, Target, ActOption...)}.
   */
  public static <I, X extends Exception> void actOn(String name, VoidActionOn<I, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    Actions.performVoidOn(name, code, input, undo, options);
  }

  /**
   * Runs an action, whose input and result Pawl records so that a replay skips the code. The code gets the input and an idempotency key. Pawl
   * retries it after any exception except a {@link Failure}. See {@link #actOn(String, Class, ActionOn, Object, Target, ActOption...)}.
   */
  public static <I, X extends Exception> void actOn(String name, VoidActionOn<I, X> code, I input) throws X {
    actOn(name, code, input, null);
  }

  /**
   * Returns true if the action or request that threw this exception may still have taken effect, as after a timeout.
   *
   * <p>If the action has neither an undo nor a mark such as {@link Declaration#REPEAT_STEP}, Pawl parks a workflow or a method that continues to
   * another effect, until an operator has settled the action. A call of this method tells Pawl that your code handles the doubt itself, so the
   * code then continues.
   */
  public static boolean outcomeUnknown(Throwable thrown) {
    if (!isInDoubt(thrown)) return false;
    Run run = Context.get().run();
    if (run != null && !run.over && Sources.stepsOf(thrown) instanceof List<?> steps) run.report(Message.of("tested").with("steps", steps));
    return true;
  }

  /** Is {@link #outcomeUnknown} for Pawl's own code, whose tests are not those of the application. */
  static boolean isInDoubt(Throwable thrown) {
    Throwable e = Errors.unwrapped(thrown, null);
    return Errors.doubted(thrown) || Errors.doubted(e) || e instanceof PawlError error && (error.code().equals("outcome_unknown") || error.code().equals("fenced"));
  }

  /**
   * Returns an undo (compensation) to pass to a step such as {@link #actOn}. If the run later fails with a declared error or is canceled, Pawl
   * runs the function with the step's input, key and result. Pass the function's class to {@link #serve} too.
   *
   * <p>An unexpected exception, such as a NullPointerException, does not run the undos. Pawl parks the run instead, so that you
   * can deploy a fix.
   */
  public static Target<?, ?> undo(Class<? extends UndoFunction<?, ?>> function) {
    var type = ActorType.of(function);
    return new Target<>(List.of(type.name, ""), type.named(UndoFunction.METHOD), null);
  }

  /**
   * Returns an {@link #undo} that also runs if the invocation succeeds. Use it to release something that a step acquired, such as a lock.
   *
   * <p>Unlike a {@code finally} block, it does not run while the run is parked or waits for a retry, and it needs no replay. In a workflow,
   * {@link #dropUndos} and a tail call run it too, and wait for it. To use a method of an actor in this way, see {@link Target#asFinally}.
   */
  public static Target<?, ?> undoFinally(Class<? extends UndoFunction<?, ?>> function) {
    return undo(function).asFinally();
  }

  /**
   * Returns true if an action, a call or a run ended with a declared error (a {@link Failure}), so that your code can safely try an
   * alternative.
   *
   * <p>It returns false for a bug, for an error of Pawl such as a cancellation, and if the outcome is unknown. Unlike
   * {@code catch (Failure e)}, it is false for {@link Expired} too. Like {@link #outcomeUnknown}, it lets your code continue behind a doubt.
   */
  public static boolean isRefusal(Throwable thrown) {
    return !outcomeUnknown(thrown) && isSureRefusal(thrown);
  }

  /** Is {@link #isRefusal} for Pawl's own code. */
  static boolean isSureRefusal(Throwable thrown) {
    return Errors.unwrapped(thrown, null) instanceof Failure f && !(f instanceof Expired || f instanceof RejectedEvents) && !isInDoubt(thrown);
  }

  /**
   * Returns the idempotency key of the running action. In an {@link UndoFunction} it returns the undo's own key: send that key with a refund,
   * since the parameter {@code key} belongs to the original charge.
   */
  public static String actionKey() {
    return ActionTry.readKey();
  }

  /** In a method that runs as an undo, returns the idempotency key of the action that is being undone. Elsewhere it returns "". */
  public static String undoneId() {
    Run run = Context.get().run();
    return run == null ? "" : run.message.text("key");
  }

  /**
   * Opens a wait for an event (signal) from a person or another system, and returns without blocking. Pass {@link Question#id} to the sender
   * if needed, and then call {@link Question#await}. If you only want to wait, {@link Workflow#receive} is shorter.
   *
   * @param answer the type of the event. The engine rejects a value that does not match it
   * @param subject data that is shown with the wait, such as the order to approve; or null
   * @param within the time limit, or null for none. With zero or less, the wait expires immediately
   */
  public static <T> Question<T> ask(String name, Class<T> answer, Object subject, Duration within) {
    return ask(name, answer, subject, within, null);
  }

  /**
   * Opens a wait like {@link #ask(String, Class, Object, Duration)}, with an example that the web console suggests as the event. If Jackson
   * reads the class, events must have the same shape as the example.
   */
  public static <T> Question<T> ask(String name, Class<T> answer, Object subject, Duration within, T example) {
    return Question.ask(name, Codec.of(answer), AnswerSchema.of(answer), subject, within, example);
  }

  /**
   * Opens a wait like {@link #ask(String, Class, Object, Duration)}, for an event of a generic type such as
   * {@code new TypeOf<List<Seat>>() {}}.
   */
  public static <T> Question<T> ask(String name, TypeOf<T> answer, Object subject, Duration within) {
    return Question.ask(name, answer.codec(), AnswerSchema.ofAnswer(answer.shape()), subject, within, null);
  }

  /**
   * Sends an event to the open wait with this {@link Question#id}. Only the first event counts. If the event may arrive before the run waits,
   * use {@link Ref#offer} instead, which buffers it.
   *
   * <p>The event takes effect immediately, so a method or a workflow must call this inside an action.
   */
  public static void answer(String id, Object value) {
    Actions.requestAboutAnswer(Message.of("answer").with("inv", id).with("value", Codec.loose("the answer", value))).await();
  }

  /**
   * Returns the actor, method and invocation that this thread is running, for log lines. It is empty outside of methods and workflows, and on
   * threads that your code started.
   */
  public static Optional<Current> current() {
    return Optional.ofNullable(Context.get().run()).map(run -> run.message)
        .map(m -> new Current(String.join("/", m.<List<String>>get("to")), m.text("method"), m.text("inv"), m.number("step"), m.number("try")));
  }

  /**
   * Returns the time for which the running schedule firing or delayed request was due, however late it actually runs. Use it, for example, to
   * choose the day of a daily report. It keeps its value after a tail call, and is empty for other requests.
   */
  public static Optional<Instant> due() {
    return Optional.ofNullable(Context.get().run()).map(run -> run.message.<String>get("due")).map(Instant::parse);
  }

  /**
   * Returns true if the calling code should stop: its action was canceled or timed out, or Pawl abandoned this attempt of the method. Pawl
   * also interrupts the thread in those cases, so you need this check only in a long loop that never blocks.
   */
  public static boolean cancelled() {
    var c = Context.get();
    boolean stops = c.run() != null && (c.run().isOverFor(c.own()) || c.run().interrupted && c.takesCancels() || c.own() != null && c.own().late);
    if (stops && c.own() != null) c.own().knowsOfStop = true;
    return stops;
  }

  /**
   * Returns the current time in a way that is safe in a {@link Workflow} or a method. Use it there instead of {@code Instant.now()}, which would
   * differ in each replay or retry.
   *
   * <p>There it returns the time at which the run started or the request became due, or at which its last action, call or wait ended, in whole
   * milliseconds. In an action, a read-only method or a client it returns the machine's time, or the virtual time in an {@link Exploration}.
   */
  public static Instant now() {
    return Steady.now();
  }

  /**
   * Returns the time at which the engine accepted the request that this method runs, by the engine's clock. So an auction can count a bid that
   * arrived in time, however long the bid then waited for its turn. In a {@link Workflow} it is the time of the start. Elsewhere it throws the
   * error {@code not_in_method}.
   */
  public static Instant arrived() {
    return Steady.arrived();
  }

  /**
   * Returns a random number in [0, 1) that is the same in each replay of a {@link Workflow}, and each attempt of a method. Use it there instead
   * of {@code Math.random()}. Each call returns a new number. Do not use it for secrets: create those in an action.
   *
   * @param name what the number is for. Each name has its own sequence, so a release can add a use without changing the other numbers
   */
  public static double random(String name) {
    return Steady.random(name);
  }

  /** Returns a random number in [0, 1) that is the same in each replay or retry. See {@link #random(String)}. */
  public static double random() {
    return random("");
  }

  /**
   * Returns a random (version 4) UUID that is the same in each replay of a {@link Workflow}, and each attempt of a method. Use it there instead
   * of {@code UUID.randomUUID()}, but not as a secret. The name works as in {@link #random(String)}.
   */
  public static UUID uuid(String name) {
    return Steady.uuid(name);
  }

  /** Returns a random UUID that is the same in each replay or retry. See {@link #uuid(String)}. */
  public static UUID uuid() {
    return uuid("");
  }

  /**
   * Returns an id that belongs only to the current run of the calling {@link Workflow}, even if an earlier or a later run has the same run id.
   * Use it to build the ids of the runs and children that this run starts.
   *
   * <p>It is the id of the run, such as {@code o-17}, followed by a number if that id may have had a run before: {@code o-17@2}. It stays the
   * same in a redo and after a tail call, so in a loop add the number of the round.
   */
  public static String uniqueId() {
    Run run = Context.get().run();
    if (run == null || !run.isWorkflow()) throw Context.stray("uniqueId works only in a workflow. In a method of an actor, build the id from a counter in one of the actor's fields");
    if (!run.message.has("unique_id")) throw new PawlError("bad_method", "the engine has no unique ids: use an engine that is as new as the SDK");
    return run.message.text("unique_id");
  }

  /**
   * Lets you add or remove steps of a {@link Workflow} while runs are open. It returns false for a run that already passed this point in the
   * old code, and true for all others. Without it, the changed code would not match the recorded steps of the older runs, and Pawl would park
   * them.
   *
   * <pre>{@code
   * if (patched("fraud-check")) actOn("screen", fraud::screen, order);
   * }</pre>
   *
   * <p>Each replay gets the same results. In a loop, the result changes to true when the run reaches new work. If the code uses one name at
   * several points, only the point that is reached first can change the result, and the others repeat it. Outside of workflows it returns
   * true.
   */
  public static boolean patched(String name) {
    return Replay.patched(name);
  }

  /**
   * Returns true while a workflow replays code that an earlier attempt of the run already executed. Use it to avoid duplicate log lines and
   * metrics. Never let it decide whether to take a step, because the replay would then not match the recorded steps.
   */
  public static boolean replaying() {
    Replay replay = Replay.current();
    return replay != null && replay.replays;
  }

  /**
   * Runs code that must work even after a cancellation or a missed deadline, usually in a {@code finally} block. You need it because a
   * canceled method or workflow otherwise cannot start any action, and neither can the methods that it calls.
   *
   * <p>Only a forced cancellation stops the actions, calls, waits and children inside this code, so give its waits a time limit.
   */
  public static <X extends Exception> void cleanUp(Block<X> code) throws X {
    Run run = Context.running("cleanUp");
    new Context(run, Context.get().labels(), null, null, true).within(() -> {
      code.run();
      return null;
    });
  }

  /**
   * Makes the steps of a {@link Workflow} so far final: a later failure or cancellation will not run their undos. For example, a subscription
   * calls it after each month, so that a cancellation does not refund all earlier months.
   *
   * <p>It covers all branches, and the undos from before a tail call. It runs each {@link #undoFinally} among them, and waits for those to
   * end. A step that has not yet returned its result keeps its undo.
   */
  public static void dropUndos() {
    Run run = Context.running("dropUndos");
    Context.request(Message.of("drop_undos"), run).await();
  }

  /**
   * Returns a label that came with the current request, such as {@code traceparent} or a tenant. The sender sets labels with
   * {@link #withLabel}.
   */
  public static Optional<String> label(String name) {
    return Optional.ofNullable(Context.get().labels()).map(labels -> labels.get(name));
  }

  /**
   * Runs code and attaches a label, such as a tenant, to each request that the code sends and to all work that those requests cause. The
   * receivers read it with {@link #label}.
   */
  public static <T, X extends Exception> T withLabel(String name, String value, Code<T, X> code) throws X {
    var c = Context.get();
    var labels = new TreeMap<String, String>(c.labels() == null ? Map.of() : c.labels());
    labels.put(name, Objects.requireNonNull(value));
    return new Context(c.run(), labels, c.action(), c.own(), c.cleansUp()).within(code::run);
  }

  /** Runs code without a result, and attaches a label to each request that it sends. See {@link #withLabel(String, String, Code)}. */
  public static <X extends Exception> void withLabel(String name, String value, Block<X> code) throws X {
    withLabel(name, value, () -> {
      code.run();
      return null;
    });
  }

  /**
   * Adds a hook that wraps every method, action and call in this process, for tracing or metrics. Close the result to remove the hook. The
   * hook that was added first is the outermost.
   */
  public static Registration around(Hook hook) {
    Hooks.ALL.add(hook);
    return () -> Hooks.ALL.remove(hook);
  }
}
