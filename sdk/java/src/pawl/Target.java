package pawl;

import java.lang.invoke.MethodType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * A prepared request: an actor or a workflow, one of its methods, and the input. Get one from {@link Ref#target}. Then send it, for example
 * with {@link #call}, {@link #tell} or {@link #start}, or pass it to a step as the undo. It is immutable.
 *
 * @param <O> the result of the method
 * @param <X> the checked exception that the method declares
 */
public final class Target<O, X extends Exception> {
  private final List<String> to;
  final ActorMethod method;
  final Duration within; // or null
  final Message members;
  private final Declaration declared; // or null

  private Target(Target<O, X> other, Duration within, Declaration declared, Message members) {
    to = other.to;
    method = other.method;
    this.members = members;
    this.within = within;
    this.declared = declared;
  }

  Target(List<String> to, ActorMethod method, Object input) {
    this.to = to;
    this.method = method;
    within = null;
    declared = null;
    members = new Message().with("to", to).with("method", method.name());
    if (method.input() != null && !method.owner().isUndoFunction) members.with("input", method.input().write("input", input).orAbsent());
  }

  /**
   * Returns a copy with a deadline for a call, a start or a tell. If the invocation is not done by then, Pawl cancels it: see
   * {@link Invocation#cancel}. For a delayed request, the time counts from the end of the delay. For a schedule, use {@link When#within}
   * instead.
   */
  public Target<O, X> within(Duration deadline) {
    var shortest = Duration.ofMillis(1); // zero is no deadline
    return new Target<>(this, deadline.compareTo(shortest) < 0 ? shortest : deadline, declared, members);
  }

  /** Returns a copy that declares whether a retry or a redo may repeat this call, tell or child. See {@link Declaration}. */
  public Target<O, X> declared(Declaration declaration) {
    return new Target<>(this, within, declaration, members);
  }

  /**
   * Returns a copy that, when you pass it as an undo, also runs if the invocation succeeds. Use it to release a lock, for example. See
   * {@link Pawl#undoFinally}.
   */
  public Target<O, X> asFinally() {
    return new Target<>(this, within, declared, new Message().with(members).with("finally", true));
  }

  /** Returns the field undo for a target, which may be null. */
  static Message undoOf(Target<?, ?> undo, Json inputOfStep) {
    if (undo == null) return null;
    if (undo.method.owner().isUndoFunction) undo.requireFit(inputOfStep);
    return undo.members;
  }

  /**
   * Calls the method and waits for its result. Pawl records the call. If the calling method of an actor runs again, a call with the same
   * actor, method and input gets the earlier result. Only a call that changed nothing may be made again, so that a method can poll with
   * {@link Retry}. A {@link Workflow} makes each call only once.
   */
  public O call() throws X {
    return call(message("call"));
  }

  /**
   * Calls the method from a workflow or a method, and registers an undo (compensation). Pawl runs the undo if the call succeeded, and the
   * calling invocation later fails with a declared error or is canceled.
   */
  public O callWithUndo(Target<?, ?> undo) throws X {
    Context.running("callWithUndo");
    return call(message("call").with("undo", undoOf(Objects.requireNonNull(undo), members.get("input"))));
  }

  /**
   * Calls the method, and gives that call a name. A retry of the calling method finds its record by the name, and not by its actor, method and
   * input. A named call is not made again even if it changed nothing that Pawl can see.
   */
  public O once(String name) throws X {
    return once(name, null);
  }

  /**
   * Makes a named call, like {@link #once(String)}, and registers an undo (compensation). Pawl runs the undo if the call succeeded,
   * and the calling invocation later fails with a declared error or is canceled.
   */
  public O once(String name, Target<?, ?> undo) throws X {
    return call(named(name, undo));
  }

  /**
   * Starts a call without waiting, so that several calls can run concurrently. Take the result with {@link Pending#result}, or an error of the
   * call is lost. If the callee calls back into the running actor, that call runs only while the running method waits for Pawl.
   */
  public Pending<O, X> go() {
    return go(message("call"));
  }

  /** Starts a call without waiting, like {@link #go()}, with a name and an undo as in {@link #once(String, Target)}. Each may be null. */
  public Pending<O, X> go(String name, Target<?, ?> undo) {
    return go(named(name, undo));
  }

  /**
   * Ends the running method or workflow, and continues with this one (a tail call). Pawl records both in one step, so a crash cannot lose the
   * next method or return to the first. The original caller gets the result of the last method.
   *
   * <p>It returns a placeholder (0, false or null), which you must return immediately: write {@code return target.tail();}. Any use of Pawl
   * after it fails with the error {@code tail_misuse}.
   */
  @SuppressWarnings("unchecked")
  public O tail() throws X {
    Context.running("tail").tail(new Message().with("tail", members));
    return (O) Shape.zero(MethodType.methodType(method.result().type).unwrap().returnType());
  }

  /**
   * Starts this workflow or method as a child, and returns a handle for its result. Unlike with {@link #call}, the parent can wait on disk. If
   * the child fails, its error becomes the result of the handle. One wait can have at most 10,000 children.
   *
   * <p>Only a {@link Workflow} has children. The child starts at the run's next wait of any kind. Get its result with {@link Question#await},
   * {@link Workflow#all} or {@link Workflow#any}.
   */
  public Question<O> delegate(String name) {
    return delegate(name, null);
  }

  /** Starts a child, like {@link #delegate(String)}, after a delay. The delay may be null. */
  public Question<O> delegate(String name, Duration after) {
    return delegate(name, after, null);
  }

  /**
   * Starts a child, like {@link #delegate(String)}, with an undo (compensation). Pawl runs the undo if the child succeeds when the parent no
   * longer waits for it, as after {@link Workflow#any}. It also runs the undo if the parent later fails with a declared error or is canceled. The
   * delay and the undo may be null.
   */
  public Question<O> delegate(String name, Duration after, Target<?, ?> undo) {
    Run run = Context.inWorkflow("delegate");
    run.effect(message("delegate").with("name", Objects.requireNonNull(name)).with("after", after).with("undo", undoOf(undo, members.get("input"))));
    return Question.delegate(name, method, run);
  }

  /**
   * Sends a one-way request, and does not wait. The method runs exactly once. From a method of an actor, the request is sent only if that
   * method succeeds. From a workflow, it is sent immediately. Other code cannot tell: use {@link #start(String)} there.
   */
  public void tell() {
    Context.running("tell").effect(message("tell"));
  }

  /** Sends a one-way request, like {@link #tell}, that runs after a delay. The timer is durable, so it survives restarts. */
  public void later(Duration after) {
    Context.running("tell").effect(message("tell").with("after", Objects.requireNonNull(after)));
  }

  /** Sends a one-way request, like {@link #tell}, that runs at a point in time. The timer is durable, so it survives restarts. */
  public void later(Instant at) {
    Context.running("tell").effect(message("tell").with("at", Objects.requireNonNull(at)));
  }

  /**
   * Starts the workflow or method as an independent invocation, and returns without waiting for the result. Once it returns, no crash can lose
   * the request.
   *
   * <p>If the workflow already has a run with this id, it returns that run and ignores the input. {@link Invocation#began} tells you which
   * happened. If that run has a different input, {@link Invocation#result} throws the error {@code key_reused}.
   *
   * <p>In a method, a start is sent at once, and a retry does not repeat it. It is an effect, so a method that then fails may be held.
   */
  public Invocation<O, X> start() {
    return started(message("start"));
  }

  /**
   * Starts an invocation, like {@link #start()}, with an idempotency key. All starts with the same key on the same actor are one invocation,
   * so you can safely repeat the start after a lost connection. The key may be null.
   */
  public Invocation<O, X> start(String key) {
    return started(message("start").with("key", key));
  }

  /** Starts an invocation, like {@link #start(String)}, whose code runs after a delay. The key may be null. */
  public Invocation<O, X> start(String key, Duration after) {
    return started(message("start").with("key", key).with("after", after));
  }

  /** Starts an invocation, like {@link #start(String)}, whose code runs at a point in time. The key may be null. */
  public Invocation<O, X> start(String key, Instant at) {
    return started(message("start").with("key", key).with("at", at));
  }

  /**
   * Starts a new run of a workflow if the previous run with this id has ended. Use it to reuse an id, as when a customer subscribes again:
   * {@link #start()} would return the ended run. {@link Invocation#began} tells you whether a run was created.
   *
   * <p>If a client calls it, it first waits for a canceled run to end, and for the previous run's undos.
   *
   * @param key identifies this start, so that repeating it does not create a further run. It cannot be null
   */
  public Invocation<O, X> startNewRun(String key) {
    return started(newRun(key));
  }

  /** Starts a new run, like {@link #startNewRun(String)}, whose code runs at a point in time. */
  public Invocation<O, X> startNewRun(String key, Instant at) {
    return started(newRun(key).with("at", at));
  }

  /**
   * Sends an event to the run of a workflow, and first starts that run if it does not exist. Both happen in one commit. See {@link Ref#offer}
   * for the parameters.
   */
  public void startAndOffer(String name, Object value, String key) {
    Context.change(Ref.offerOf(name, value, key).with(startOfOffer("startAndOffer")));
  }

  /**
   * Sends an event like {@link #startAndOffer}, and makes sure that some run receives it. If the current run has ended, or ends without
   * receiving the event, Pawl starts the next run with this id.
   */
  public void offerOrStartNext(String name, Object value, String key) {
    Context.change(Ref.offerOf(name, value, key).with(startOfOffer("offerOrStartNext")).with("next_run", true));
  }

  /**
   * Sends a {@link Ref#request} to the run of a workflow and waits for the reply. It first starts that run if it does not exist, like
   * {@link #startAndOffer}.
   */
  public <R> R startAndRequest(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return Ref.replyTo(Ref.offerOf(name, value, key).with(startOfOffer("startAndRequest")), reply, timeout);
  }

  /**
   * Sends a {@link Ref#request} to the run of a workflow and waits for the reply. If the current run has ended, or ends without receiving the
   * request, Pawl starts the next run, like {@link #offerOrStartNext}.
   */
  public <R> R requestOrStartNext(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return Ref.replyTo(Ref.offerOf(name, value, key).with(startOfOffer("requestOrStartNext")).with("next_run", true), reply, timeout);
  }

  Message startOfOffer(String use) {
    if (!method.owner().isWorkflow || within != null) throw new IllegalArgumentException(use + " needs the run of a workflow, without a deadline");
    return members;
  }

  /**
   * Runs the method or workflow at set times, such as {@code When.cron("0 9 * * *")}. It replaces the schedule with the same name on this id.
   * If the schedule is unchanged, it does nothing, so you can call it at every start of your program.
   */
  public void schedule(String name, When when) {
    Context.change(message("schedule").with("name", name).with(when.members));
  }

  /**
   * Streams the result of a {@link ReadOnly} method to a client: now, and whenever it changes. Close the feed when you are done.
   *
   * <p>The method runs after committed writes to its actor, at most every 50 ms, so you may miss intermediate states. If it throws, the feed
   * ends with a {@link Failure} that has the error's code.
   */
  public Feed<O> watch() {
    return new Feed<>(message("watch"), sent -> method.result().read("the result", Feed.value(sent)));
  }

  /** Rejects a step whose undo function could not read its whole input. So a lost field always means another release. */
  private void requireFit(Json input) {
    Codec codec = method.input();
    if (input == null || !input.hasParts() || codec.type == Void.class) return;
    List<String> lost = LostMembers.find(input, codec.recode("input", input), true);
    if (lost.isEmpty()) return;
    throw Misuse.refused(new PawlError("bad_method", "the undo function " + method.owner().name + " would lose input" + lost.get(0) + ": give it the type of its step's input"));
  }

  private Message message(String op) {
    return Message.of(op).with(members).with("within", within).with("declared", declared == null ? null : declared.member());
  }

  private Message named(String name, Target<?, ?> undo) {
    Context.running("once");
    if ("".equals(name)) throw new IllegalArgumentException("a call that is made once needs a name");
    return message("call").with("name", name).with("undo", undoOf(undo, members.get("input")));
  }

  private O call(Message m) {
    checkTransaction();
    return Hooks.around(Hook.Kind.CALL, to, method.name(), () -> Context.request(m).value(method.result(), method));
  }

  private void checkTransaction() {
    if (OpenTransactions.framework != null && !method.reflected().isAnnotationPresent(ReadOnly.class)) OpenTransactions.checkWork("call");
  }

  private Pending<O, X> go(Message m) {
    var virtual = App.virtual();
    if (virtual != null) virtual.concurrent = true;
    checkTransaction();
    Reply reply = Context.request(m);
    return () -> Hooks.around(Hook.Kind.CALL, to, method.name(), () -> reply.value(method.result(), method));
  }

  private Message newRun(String key) {
    return message("start").with("key", Objects.requireNonNull(key, "the key of a new run")).with("new_run", true);
  }

  private Invocation<O, X> started(Message m) {
    Run run = Context.maybeRunning("start");
    Reply reply = Context.request(m, run);
    String id = reply.id();
    return new Invocation<>(id, method.result(), method, run != null && run.isWorkflow() ? m.number("n") : null, reply.done().join(), run != null && m.has("new_run"));
  }
}
