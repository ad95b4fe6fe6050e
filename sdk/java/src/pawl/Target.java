package pawl;

import java.lang.invoke.MethodType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** A method of an actor with its input, from {@link Ref#target}. It has the result O, and throws X. It is immutable. */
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
   * Returns this target with a deadline for a call, a start or a tell, counted from the end of its delay. The invocation is
   * then cancelled: see {@link Invocation#cancel}. A schedule takes its deadline from {@link When#within}.
   */
  public Target<O, X> within(Duration deadline) {
    var shortest = Duration.ofMillis(1); // zero is no deadline
    return new Target<>(this, deadline.compareTo(shortest) < 0 ? shortest : deadline, declared, members);
  }

  /** Returns this target with a declaration for a call, a tell or a delegate. */
  public Target<O, X> declared(Declaration declaration) {
    return new Target<>(this, within, declaration, members);
  }

  /** Returns this target as an undo that a success sends too: see {@link Pawl#undoFinally}. */
  public Target<O, X> asFinally() {
    return new Target<>(this, within, declared, new Message().with(members).with("finally", true));
  }

  /** Returns the member undo for a target, which may be null. */
  static Message undoOf(Target<?, ?> undo, Json inputOfStep) {
    if (undo != null && undo.method.owner().isUndoFunction) undo.requireFit(inputOfStep);
    if (undo == null) return null;
    if (undo.members.has("finally") || undo.method.owner().isUndoFunction) Context.need("finally");
    return undo.members;
  }

  /** Calls the method, and waits for its result. A method that runs again also calls again; a {@link Workflow} calls once. */
  public O call() throws X {
    return call(message("call"));
  }

  /** In a workflow: a call whose undo is sent if the call has succeeded and the run ends with an error. */
  public O callWithUndo(Target<?, ?> undo) throws X {
    Context.inWorkflow("callWithUndo");
    return call(message("call").with("undo", undoOf(Objects.requireNonNull(undo), members.get("input"))));
  }

  /** Makes a call once over all attempts of the running method. A later attempt finds it by its name. */
  public O once(String name) throws X {
    return once(name, null);
  }

  /** The undo is sent if the call has succeeded and the running invocation ends with an error. */
  public O once(String name, Target<?, ?> undo) throws X {
    return call(named(name, undo));
  }

  /** Begins a call, so that several run at once. A call comes back to the running actor only while that waits. */
  public Pending<O, X> go() {
    return go(message("call"));
  }

  /** Begins a call that is made once. The undo may be null. */
  public Pending<O, X> go(String name, Target<?, ?> undo) {
    return go(named(name, undo));
  }

  /**
   * Ends the running method and begins this one, in one step that no failure can split. It returns 0, false or null in
   * place of the result, and the running method must return that at once.
   */
  public O tail() throws X {
    return tail(new Message());
  }

  /** See {@link Ref#onAnswer}. */
  public O onAnswer(Question<?> question) throws X {
    return question.isDelegate() ? waitFor("any", List.of(question)) : tail(new Message().with("inv", question.id()));
  }

  /**
   * Makes a tell whose outcome answers the question that it returns. It starts after the success of the running method, which
   * must end with {@link Ref#onAll}, {@link Ref#onAny} or {@link Ref#onAnswer} for all its delegates. An error of a delegate is
   * its answer. A step has at most 10,000 delegates. In a {@link Workflow} it starts at the run's next wait of any kind.
   */
  public Question<O> delegate(String name) {
    return delegate(name, null);
  }

  /** A delegate that begins after a delay, which may be null. */
  public Question<O> delegate(String name, Duration after) {
    return delegate(name, after, null);
  }

  /**
   * A delegate with an undo, which takes back a success for which the step no longer waits, as after {@link Ref#onAny}, or
   * when the invocation ends with an error. The delay and the undo may be null.
   */
  public Question<O> delegate(String name, Duration after, Target<?, ?> undo) {
    Run run = Context.running("delegate");
    run.link.need("offers");
    if (undo != null) run.link.need("delegate_undo");
    run.effect(message("delegate").with("name", Objects.requireNonNull(name)).with("after", after).with("undo", undoOf(undo, members.get("input"))));
    return Question.delegate(name, method, run);
  }

  /** Ends the running method with a wait for all or any of some questions and delegates. */
  O waitFor(String member, List<? extends Question<?>> questions) {
    Run run = Context.running("a wait for many");
    run.link.need("offers");
    return tail(new Message().with(member, questions.stream().map(q -> q.part(run)).toList()));
  }

  /** Runs the method exactly once if the running one succeeds, without waiting for it. The tell of a workflow is sent at once. */
  public void tell() {
    Context.running("tell").effect(message("tell"));
  }

  /** A tell after a delay. It survives every restart. */
  public void later(Duration after) {
    Context.running("tell").effect(message("tell").with("after", Objects.requireNonNull(after)));
  }

  /** A tell at a time. */
  public void later(Instant at) {
    Context.running("tell").effect(message("tell").with("at", Objects.requireNonNull(at)));
  }

  /** Starts an invocation of its own, and returns when no failure can lose it. For a workflow it finds the run with this id, if there is one. */
  public Invocation<O, X> start() {
    return started(message("start"));
  }

  /** Starts with the same key, for the same actor, are one invocation. The key may be null. */
  public Invocation<O, X> start(String key) {
    return started(message("start").with("key", key));
  }

  public Invocation<O, X> start(String key, Duration after) {
    return started(message("start").with("key", key).with("after", after));
  }

  public Invocation<O, X> start(String key, Instant at) {
    return started(message("start").with("key", key).with("at", at));
  }

  /**
   * Starts a new run of a workflow if the last run with this id has ended. The key names the start, so that a repetition begins no further
   * run. Outside of methods it waits for a canceled run, and for the last run's undos. See {@link Invocation#began}.
   */
  public Invocation<O, X> startNewRun(String key) {
    return started(newRun(key));
  }

  /** Is {@link #startNewRun(String)} for a run whose code begins at a time. */
  public Invocation<O, X> startNewRun(String key, Instant at) {
    return started(newRun(key).with("at", at));
  }

  /** Starts the run of a workflow, unless there is one, and makes an {@link Ref#offer} to it, in one commit. */
  public void startAndOffer(String name, Object value, String key) {
    Context.need("events");
    Context.change(Ref.offerOf(name, value, key).with(startOfOffer("startAndOffer")));
  }

  /** Is {@link #startAndOffer}, but also starts the next run with this id if the present run has ended, or ends without receiving the offer. */
  public void offerOrStartNext(String name, Object value, String key) {
    Context.need("replies");
    Context.change(Ref.offerOf(name, value, key).with(startOfOffer("offerOrStartNext")).with("next_run", true));
  }

  /** Is {@link #startAndOffer} for a {@link Ref#request}. */
  public <R> R startAndRequest(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return Ref.replyTo(Ref.offerOf(name, value, key).with(startOfOffer("startAndRequest")), reply, timeout);
  }

  /** Is {@link #offerOrStartNext} for a {@link Ref#request}. */
  public <R> R requestOrStartNext(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return Ref.replyTo(Ref.offerOf(name, value, key).with(startOfOffer("requestOrStartNext")).with("next_run", true), reply, timeout);
  }

  Message startOfOffer(String use) {
    if (!method.owner().isWorkflow || within != null) throw new IllegalArgumentException(use + " needs the run of a workflow, without a deadline");
    return members;
  }

  /** Runs the method at set times. It replaces the actor's schedule with that name, unless that is the same. */
  public void schedule(String name, When when) {
    if (when.members.has("months")) Context.need("retries");
    if (when.members.has("overlap")) Context.need("overlap");
    if (when.members.has("each_within")) Context.need("schedules");
    Context.change(message("schedule").with("name", name).with(when.members));
  }

  /**
   * Returns the results of a read-only method: now, and whenever they differ. The method runs after committed writes to
   * its actor, at most every 50 ms, so states may be skipped. Its error ends the feed, as a Failure with its code.
   */
  public Feed<O> watch() {
    return new Feed<>(message("watch"), sent -> method.result().read("the result", Feed.value(sent)));
  }

  /** Since edition 2, rejects a step whose undo function could not read its whole input. So a lost member always means another release. */
  private void requireFit(Json input) {
    Codec codec = method.input();
    if (!method.owner().has(Rule.WHOLE_READINGS) || input == null || !input.hasParts() || codec.type == Void.class) return;
    List<String> lost = LostMembers.find(input, codec.recode("input", input), true);
    if (lost.isEmpty()) return;
    throw Misuse.refused(new PawlError("bad_method", "the undo function " + method.owner().name + " would lose input" + lost.get(0) + ": give it the type of its step's input"));
  }

  private Message message(String op) {
    if (within != null) Context.need("cancel");
    if (method.owner().isWorkflow) Context.need("workflows");
    return Message.of(op).with(members).with("within", within).with("declared", declared == null ? null : declared.member());
  }

  private Message named(String name, Target<?, ?> undo) {
    Context.running("once");
    if (name.isEmpty()) throw new IllegalArgumentException("a call that is made once needs a name");
    return message("call").with("name", name).with("undo", undoOf(undo, members.get("input")));
  }

  private O call(Message m) {
    checkTransaction();
    return Hooks.around(Hook.Kind.CALL, to, method.name(), () -> Context.request(m).value(method.result(), method));
  }

  /** Comes before the hooks, whose code would otherwise pass for the caller. */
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

  @SuppressWarnings("unchecked")
  private O tail(Message m) {
    Context.running("tail").tail(m.with("tail", members));
    return (O) Shape.zero(MethodType.methodType(method.result().type).unwrap().returnType());
  }

  private Message newRun(String key) {
    Context.need("new_run");
    return message("start").with("key", Objects.requireNonNull(key, "the key of a new run")).with("new_run", true);
  }

  private Invocation<O, X> started(Message m) {
    Run run = Context.maybeRunning("start");
    Reply reply = Context.request(m, run);
    String id = reply.id();
    return new Invocation<>(id, method.result(), method, run != null && run.isWorkflow() ? m.number("n") : null, reply.done().join(), run != null && m.has("new_run"));
  }
}
