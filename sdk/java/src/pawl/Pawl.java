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

/** The entry points, for {@code import static pawl.Pawl.*}. All are safe for concurrent use. */
public final class Pawl {
  /** The code of an action. The key is the same in all tries: pass it to the service as its idempotency key. */
  public interface Action<T> {
    T run(String key) throws Exception;
  }

  /** The code of an action without a result. If its last call returns a publisher such as a Mono, or since edition 2 a future, Pawl awaits that. */
  public interface VoidAction extends Serializable {
    void run(String key) throws Exception;
  }

  /** The code of an action with an input: see {@link #actOn}. */
  public interface ActionOn<I, T, X extends Exception> {
    T run(I input, String key) throws X;
  }

  /** The code of an action with an input and without a result. */
  public interface VoidActionOn<I, X extends Exception> extends Serializable {
    void run(I input, String key) throws X;
  }

  /** Code with a result. */
  public interface Code<T, X extends Exception> {
    T run() throws X;
  }

  /** Code without a result. */
  public interface Block<X extends Exception> {
    void run() throws X;
  }

  /** Closing it removes a hook. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  /** The running method, for logs. The actor has the form Type/id. */
  public record Current(String actor, String method, String invocation, long step, long attempt) {}

  /** The connection, and the numbers of actors in memory, running methods and unanswered requests. */
  public record Status(boolean connected, int actors, int runs, int requests) {}

  private Pawl() {}

  /** Says where the engine is, if PAWL_ENGINE does not. Call it before any other use of Pawl, or after close. */
  public static void connect(Options options) {
    App.connect(options);
  }

  /**
   * Hosts the actors and workflows of these classes in the background, until close or the end of the program. If an operator drains the
   * process, or the engine is lost for good, the JVM exits, unless a thread is in {@link #await}.
   */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static void serve(Class<? extends Actor>... classes) {
    serve(Actor.Factory.PLAIN, List.of(classes));
  }

  /** Hosts actors whose objects a factory makes. It makes one of each class at once, to check its fields. */
  public static void serve(Actor.Factory factory, Collection<Class<? extends Actor>> classes) {
    App.serve(classes.stream().map(c -> Hosted.of(c, factory)).toList());
  }

  /** Waits for SIGTERM, Ctrl-C, close or pawl drain. It throws a PawlError if the engine is lost for good. */
  public static void await() {
    App.await();
  }

  /** Gives running methods 10 seconds, and disconnects. */
  public static void close() {
    close(App.GRACE);
  }

  /** Lets running methods end, and disconnects. Methods that take longer run again, later or elsewhere. */
  public static void close(Duration within) {
    App.close(within);
  }

  /**
   * Returns a sentence for everything recorded that these classes would not understand, without hosting them. Ignore
   * has the types ("Cart"), fields, methods and steps ("Order.note") that were changed on purpose. It also replays the open
   * runs of workflows as rehearse does, at most PAWL_CHECK_SAMPLE of each, and prints their summary. A workflow with open runs
   * that needs a factory is a finding.
   */
  public static List<String> check(Collection<Class<? extends Actor>> classes, String... ignore) {
    return Check.of(classes, List.of(ignore));
  }

  /** Checks classes whose objects a factory makes. */
  public static List<String> check(Actor.Factory factory, Collection<Class<? extends Actor>> classes, String... ignore) {
    return Check.ofLayouts(Rehearser.code(factory, classes), List.of(ignore));
  }

  /**
   * Replays the open and parked runs of these workflows as far as they have received. No action begins, and no run changes. Sample bounds
   * the open runs of each workflow, and likewise the parked ones; 0 is for all. Ignore is as for check.
   */
  public static Rehearsal rehearse(Actor.Factory factory, Collection<Class<? extends Actor>> classes, int sample, String... ignore) {
    return Rehearser.ofEngine(Rehearser.code(factory, classes), sample, List.of(ignore));
  }

  /** Replays the run in a file from pawl invocations save. The application's engine is not used. */
  public static Rehearsal rehearse(Actor.Factory factory, Collection<Class<? extends Actor>> classes, Path file, String... ignore) {
    return Unchecked.call(() -> Rehearser.ofFile(Rehearser.code(factory, classes), file, List.of(ignore)));
  }

  /** Describes this process, for health checks and metrics. */
  public static Status status() {
    return App.status();
  }

  /** Refers to the actor with an id. It needs no creation. */
  public static <A extends Actor> Ref<A> ref(Class<A> type, String id) {
    return new Ref<>(type, id);
  }

  /** Refers to an actor itself: {@code ref(this)}. */
  @SuppressWarnings("unchecked")
  public static <A extends Actor> Ref<A> ref(A actor) {
    return ref((Class<A>) actor.getClass(), actor.id());
  }

  /** Refers to the runs of a workflow, to list them and to read their steps. */
  public static Runs runs(Class<? extends Workflow> workflow) {
    return new Runs(workflow);
  }

  /** Lists all schedules of a workflow, by id and name. See also {@link Ref#schedules}. */
  public static List<ScheduleInfo> schedules(Class<? extends Workflow> workflow) {
    return Schedules.list(Shape.nameOf(workflow), null);
  }

  /**
   * Sets a label of the present run of a {@link Workflow}, by which lists find the run. Null or "" removes the label. A label is no step, so a
   * release may add it for open runs. It is not passed on. A run may use 32 keys, and a key or a value has at most 256 bytes.
   */
  public static void setLabel(String key, String value) {
    Runs.setLabel(key, value);
  }

  /** Refers to the index of a field, to find and count actors. */
  public static <A extends Actor, V> Index<A, V> index(Class<A> type, String field, Class<V> values) {
    return new Index<>(type, field, Codec.of(values), null);
  }

  /** Refers to an invocation by its id. Its error arrives as a Failure with its code. */
  public static <O> Invocation<O, RuntimeException> attach(String id, Class<O> result) {
    return new Invocation<>(id, Codec.of(result), null);
  }

  public static <O> Invocation<O, RuntimeException> attach(String id, TypeOf<O> result) {
    return new Invocation<>(id, result.codec(), null);
  }

  /**
   * Does something outside of Pawl, and records the result: a later attempt of the method gets that result instead. If
   * the process dies in between, the code runs again with the same key. The undo is sent if the invocation ends with an
   * error. Each try waits for the limit. Both may be null.
   *
   * <p>A {@link Failure} is a refusal: it is recorded and thrown, and drops the undo. After an error of the network or a {@link Retry}, the code
   * runs again. So it does after any other exception, and without a patient policy the tenth parks the invocation. A Failure or a Retry means the same as the
   * cause of a future's exception. A try whose thread is interrupted, other than by a cancel, has failed whatever it returns, and runs again.
   *
   * <p>A Failure after a try that may have happened keeps the undo and the key, and arrives as a RuntimeException that is no Failure: see
   * {@link #outcomeUnknown}. A result that does not fit its type parks the invocation.
   */
  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo, Limit limit) {
    return Actions.perform(name, Codec.of(result), code, undo, limit);
  }

  /** The undo may be null. The options are a {@link Backoff}, and up to four limits, for which each try waits. */
  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo, ActOption option, ActOption... more) {
    return Actions.perform(name, Codec.of(result), code, undo, option, more);
  }

  public static <T> T act(String name, Class<T> result, Action<T> code, Target<?, ?> undo) {
    return act(name, result, code, undo, null);
  }

  public static <T> T act(String name, Class<T> result, Action<T> code) {
    return act(name, result, code, null);
  }

  /**
   * In an action: records how far it has come, as data of at most 64 KiB. Its next try has the same key, and gets the value from
   * {@link #savedProgress}. It waits for nothing, so a crash can lose the newest values: see {@link #commitProgress}.
   *
   * <p>After a cancel, a time-out of the try or a lost connection it sends the value, and then throws, so that the loop around it ends.
   *
   * <p>An action that has saved progress has had an effect. So a Failure leaves it in doubt, with its undo, its key and its progress.
   */
  public static void saveProgress(Object progress) {
    ActionTry.save("saveProgress", progress, false);
  }

  /** Is {@link #saveProgress}, but returns when no crash can lose the value. */
  public static void commitProgress(Object progress) {
    ActionTry.save("commitProgress", progress, true);
  }

  /** In an action: returns the progress that its earlier tries have saved last. If the value does not fit the type or would lose a member, the invocation is parked. */
  public static <T> Optional<T> savedProgress(Class<T> type) {
    return ActionTry.saved(Codec.of(type));
  }

  /**
   * In an undo function, or in an action of another undo: returns the progress that the undone action has saved last, such as the id of a
   * job to stop. It is empty if that action has saved nothing, or has returned a value. {@link #savedProgress} has the undo's own progress.
   * If the value does not fit the type, the undo is parked.
   */
  public static <T> Optional<T> undoneProgress(Class<T> type) {
    return ActionTry.undone(Codec.of(type));
  }

  /**
   * In an action, on its thread: returns the fencing token of the present try. It is greater than the token of each try that began earlier on
   * the same actor or run, whatever the action, method or process. A store that rejects a write whose token is less than that of its last
   * write is therefore safe from a write that lands after its timeout. A token has 36 characters. Store and compare it as a string.
   */
  public static String tryToken() {
    return ActionTry.token();
  }

  /**
   * In a method: removes the actor's fields, maps and logs, so that its state is that of a new actor. The fields get their first values at
   * once. Like any write, the removal is recorded when the method succeeds.
   *
   * <p>The positions of a log begin again at 1, and its followers get an {@link Update.Gap}. Transient fields, schedules, subscriptions and
   * waiting requests stay.
   */
  public static void clearState() {
    Run run = Context.running("clearState");
    if (run.isWorkflow()) {
      throw new PawlError("bad_method", "clearState is for actors, and a workflow has no state: use @Keep to limit how long an ended run stays");
    }
    run.link.need("clear_state");
    run.instance.clear(run);
  }

  /** The result has a generic type: {@code new TypeOf<List<Receipt>>() {}}. The undo may be null. */
  public static <T> T act(String name, TypeOf<T> result, Action<T> code, Target<?, ?> undo, ActOption... options) {
    return Actions.perform(name, result.codec(), code, undo, null, options);
  }

  public static <T> T act(String name, TypeOf<T> result, Action<T> code) {
    return act(name, result, code, null);
  }

  public static void act(String name, VoidAction code, Target<?, ?> undo, Limit limit) {
    act(name, code, undo, limit, new ActOption[0]);
  }

  public static void act(String name, VoidAction code, Target<?, ?> undo, ActOption option, ActOption... more) {
    act(name, Void.class, key -> {
      if (!DroppedWork.runAndAwait(code, key)) code.run(key);
      return null;
    }, undo, option, more);
  }

  public static void act(String name, VoidAction code, Target<?, ?> undo) {
    act(name, code, undo, null);
  }

  public static void act(String name, VoidAction code) {
    act(name, code, null);
  }

  /**
   * Is {@link #act} with an input, which must be data: {@code actOn("charge", Receipt.class, bank::charge, order)}. A {@link
   * Workflow} finds the recorded result by name and input, so it never takes the result for another order. Operators see the input.
   * In edition 3 each try gets its own copy of the input. The undo may be null.
   */
  public static <I, T, X extends Exception> T actOn(String name, Class<T> result, ActionOn<I, T, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    return Actions.performOn(name, Codec.of(result), code, input, undo, options);
  }

  public static <I, T, X extends Exception> T actOn(String name, Class<T> result, ActionOn<I, T, X> code, I input) throws X {
    return actOn(name, result, code, input, null);
  }

  public static <I, T, X extends Exception> T actOn(String name, TypeOf<T> result, ActionOn<I, T, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    return Actions.performOn(name, result.codec(), code, input, undo, options);
  }

  public static <I, T, X extends Exception> T actOn(String name, TypeOf<T> result, ActionOn<I, T, X> code, I input) throws X {
    return actOn(name, result, code, input, null);
  }

  public static <I, X extends Exception> void actOn(String name, VoidActionOn<I, X> code, I input, Target<?, ?> undo, ActOption... options) throws X {
    Pawl.<I, Void, X>actOn(name, Void.class, (given, key) -> {
      if (!DroppedWork.runAndAwait(code, given, key)) code.run(given, key);
      return null;
    }, input, undo, options);
  }

  public static <I, X extends Exception> void actOn(String name, VoidActionOn<I, X> code, I input) throws X {
    actOn(name, code, input, null);
  }

  /** Tells whether the action or request that has failed with this exception may still have happened. */
  public static boolean outcomeUnknown(Throwable thrown) {
    Throwable e = Errors.unwrapped(thrown, null);
    return Errors.doubted(thrown) || Errors.doubted(e) || e instanceof PawlError error && (error.code().equals("outcome_unknown") || error.code().equals("fenced"));
  }

  /** Returns the undo that runs a function, which gets the input, the key and the result of its step. */
  public static Target<?, ?> undo(Class<? extends UndoFunction<?, ?>> function) {
    var type = ActorType.of(function);
    return new Target<>(List.of(type.name, ""), type.named(UndoFunction.METHOD), null);
  }

  /**
   * Is an {@link #undo} that is also sent if the invocation succeeds, such as the release of a lock. Unlike a finally block, it is not sent
   * while a run is parked or waits for a retry, and it needs no replay. In a workflow, {@link #dropUndos} and a tail call send it too, and
   * the run continues when it has ended. For a method of an actor there is {@link Target#asFinally}.
   */
  public static Target<?, ?> undoFinally(Class<? extends UndoFunction<?, ?>> function) {
    return undo(function).asFinally();
  }

  /**
   * Tells whether an action, a call or a run has refused with a {@link Failure}, so that the code may try something else. It is false
   * for a bug, for an error of Pawl such as a cancel, and if the outcome is unknown. {@code catch (Failure e)} may catch those.
   */
  public static boolean isRefusal(Throwable thrown) {
    return Errors.unwrapped(thrown, null) instanceof Failure f && !(f instanceof PawlError) && !f.code().isEmpty() && !outcomeUnknown(thrown);
  }

  /** Returns the idempotency key of the running action. In an {@link UndoFunction} it is the undo's own key, which a refund needs. */
  public static String actionKey() {
    return ActionTry.running("actionKey").own().key;
  }

  /** In a method that runs as an undo, it returns the key of the action that is taken back. Otherwise it returns "". */
  public static String undoneId() {
    Run run = Context.get().run();
    return run == null ? "" : run.message.text("key");
  }

  /**
   * Asks a person or another system. The engine refuses answers that do not fit the type. The subject is shown with the
   * question. Subject and time limit may be null. With a time limit of zero or less, the question expires at once.
   */
  public static <T> Question<T> ask(String name, Class<T> answer, Object subject, Duration within) {
    return ask(name, answer, subject, within, null);
  }

  /** The console offers the example as an answer. For a class that Jackson reads, answers must have its shape. */
  public static <T> Question<T> ask(String name, Class<T> answer, Object subject, Duration within, T example) {
    return Question.ask(name, Codec.of(answer), AnswerSchema.of(answer), subject, within, example);
  }

  /** The answer has a generic type: {@code new TypeOf<List<Seat>>() {}}. */
  public static <T> Question<T> ask(String name, TypeOf<T> answer, Object subject, Duration within) {
    return Question.ask(name, answer.codec(), AnswerSchema.ofAnswer(answer.shape()), subject, within, null);
  }

  /** Answers a question by its id. The first answer counts. A method gives it inside an action. */
  public static void answer(String id, Object value) {
    Actions.requestAboutAnswer(Message.of("answer").with("inv", id).with("value", Codec.loose("the answer", value))).await();
  }

  /** Describes the running method. It is empty outside of methods, and on threads that a method has started. */
  public static Optional<Current> current() {
    return Optional.ofNullable(Context.get().run()).map(run -> run.message)
        .map(m -> new Current(String.join("/", m.<List<String>>get("to")), m.text("method"), m.text("inv"), m.number("step"), m.number("try")));
  }

  /** Returns the time for which the running firing or delayed request was scheduled, however late it runs. A tail call keeps it. */
  public static Optional<Instant> due() {
    return Optional.ofNullable(Context.get().run()).map(run -> run.message.<String>get("due")).map(Instant::parse);
  }

  /** Reports whether the running method no longer counts, or a cancel or a time-out has reached the action that asks. Its thread is then interrupted, too. */
  public static boolean cancelled() {
    var c = Context.get();
    boolean stops = c.run() != null && (c.run().isOverFor(c.own()) || c.run().interrupted && c.takesCancels() || c.own() != null && c.own().late);
    if (stops && c.own() != null) c.own().knowsOfStop = true;
    return stops;
  }

  /**
   * Returns the time of the machine, and in an exploration the virtual one. The code of a {@link Workflow}, outside of its actions,
   * gets the same time in each replay: that of the run's start, or of the end of its last action, call or wait, in whole milliseconds.
   */
  public static Instant now() {
    return Replay.now();
  }

  /**
   * Returns a number in [0, 1) that is the same in each replay of a {@link Workflow}. Each call returns another number. The name
   * says what the number is for, so that a release can add a use without changing the others. Make secrets in an action instead.
   */
  public static double random(String name) {
    return Replay.random(name);
  }

  public static double random() {
    return random("");
  }

  /** Is {@link #random(String)} for a UUID of version 4. */
  public static UUID uuid(String name) {
    return Replay.uuid(name);
  }

  public static UUID uuid() {
    return uuid("");
  }

  /**
   * Returns an id that no other run of the calling {@link Workflow} has, not even an earlier or a later run with the same id. Use it for the
   * runs and children that a run starts. It is the id of the run, such as {@code o-17}, and has a number behind it if that id may have had
   * a run before: {@code o-17@2}. It stays the same in a redo and after a tail call, so in a loop add the round to it.
   */
  public static String uniqueId() {
    Run run = Context.get().run();
    if (run == null || !run.isWorkflow()) throw Context.stray("uniqueId works only in a workflow. In a method of an actor, build the id from a counter in one of the actor's fields");
    if (!run.message.has("unique_id")) throw new PawlError("bad_method", "the engine has no unique ids: use an engine that is as new as the SDK");
    return run.message.text("unique_id");
  }

  /**
   * Lets a release change a {@link Workflow} only for the future of its open runs. It is false where the run has already passed
   * without the change, and true from the run's present place on. Each replay gets the same answers. Outside of workflows it is true.
   * If the code asks for one name at several places, only the place that asks first can change the answer, and the others repeat it.
   */
  public static boolean patched(String name) {
    return Replay.patched(name);
  }

  /** Reports whether an earlier attempt of a workflow's run has already run this code. It is for logs and metrics, and must not decide on a step. */
  public static boolean replaying() {
    Replay replay = Replay.current();
    return replay != null && replay.replays;
  }

  /**
   * Runs code whose actions, calls, sleeps, questions and delegates no cancel and no deadline reaches, mostly in a {@code finally}.
   * Without it, a canceled method or workflow begins no action, and neither do its callees. Only a forced cancel ends the code, so
   * give its waits a limit.
   */
  public static <X extends Exception> void cleanUp(Block<X> code) throws X {
    Run run = Context.running("cleanUp");
    Context.need("replay");
    new Context(run, Context.get().labels(), null, null, true).within(() -> {
      code.run();
      return null;
    });
  }

  /**
   * Declares the effects of a {@link Workflow} so far final: a later error or cancel does not send their undos. A loop calls it at the
   * end of each round. It covers all branches, and the undos from before a tail call. It sends each {@link #undoFinally} among them, and waits
   * for those. A step that has not returned its result keeps its undo.
   */
  public static void dropUndos() {
    Run run = Context.running("dropUndos");
    Context.need("replay");
    Context.request(Message.of("drop_undos"), run).await();
  }

  /** Returns a label of the request, such as {@code traceparent} or a tenant. */
  public static Optional<String> label(String name) {
    return Optional.ofNullable(Context.get().labels()).map(labels -> labels.get(name));
  }

  /** Runs code whose requests, and all that they cause, carry a label. */
  public static <T, X extends Exception> T withLabel(String name, String value, Code<T, X> code) throws X {
    var c = Context.get();
    var labels = new TreeMap<String, String>(c.labels() == null ? Map.of() : c.labels());
    labels.put(name, Objects.requireNonNull(value));
    return new Context(c.run(), labels, c.action(), c.own(), c.cleansUp()).within(code::run);
  }

  public static <X extends Exception> void withLabel(String name, String value, Block<X> code) throws X {
    withLabel(name, value, () -> {
      code.run();
      return null;
    });
  }

  /** Adds a hook to this process, until the result is closed. The first hook is the outermost. */
  public static Registration around(Hook hook) {
    Hooks.ALL.add(hook);
    return () -> Hooks.ALL.remove(hook);
  }
}
