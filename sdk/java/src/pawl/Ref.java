package pawl;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A reference to an actor or to a run of a workflow, in whichever process it runs. Get one from {@link Pawl#ref}. It is safe for concurrent
 * use.
 *
 * <p>Name the method to run with a method reference such as {@code Stock::take}, not with a lambda. A declared exception of the method is
 * thrown to the caller with the same class. For options such as a deadline, an undo or an idempotency key, use {@link #target} and then the
 * methods of {@link Target}.
 *
 * @param type the class of the actor or the workflow
 * @param id the id of the actor or the run
 */
@SuppressWarnings("overloads") // a reference to a method selects the right one
public record Ref<A extends Actor>(Class<A> type, String id) {
  /** A reference to a method that has a parameter and a result, such as {@code Account::deposit}. */
  public interface Method1<A, I, O, X extends Exception> extends Serializable {
    O on(A actor, I input) throws X;
  }

  /** A reference to a method that has a result and no parameter. */
  public interface Method0<A, O, X extends Exception> extends Serializable {
    O on(A actor) throws X;
  }

  /** A reference to a void method that has a parameter. */
  public interface Void1<A, I, X extends Exception> extends Serializable {
    void on(A actor, I input) throws X;
  }

  /** A reference to a void method that has no parameter. */
  public interface Void0<A, X extends Exception> extends Serializable {
    void on(A actor) throws X;
  }

  /** Creates a reference, like {@link Pawl#ref(Class, String)}. The id cannot be null. */
  public Ref {
    Objects.requireNonNull(id, "the id of an actor");
  }

  /**
   * Prepares a request to this actor, and sends nothing yet. The {@link Target} holds the method and a copy of the input. Send it with one of
   * its methods, or pass it to a step as the undo.
   */
  public <I, O, X extends Exception> Target<O, X> target(Method1<A, I, O, X> method, I input) { return bind(method, input); }

  /** Prepares a request to this actor, and sends nothing yet. See {@link Target}. */
  public <O, X extends Exception> Target<O, X> target(Method0<A, O, X> method) { return bind(method, null); }

  /** Prepares a request to this actor, and sends nothing yet. See {@link Target}. */
  public <I, X extends Exception> Target<Void, X> target(Void1<A, I, X> method, I input) { return bind(method, input); }

  /** Prepares a request to this actor, and sends nothing yet. See {@link Target}. */
  public <X extends Exception> Target<Void, X> target(Void0<A, X> method) { return bind(method, null); }

  /**
   * Prepares a request like {@link #target}, but takes the method's name. It is meant for other JVM languages such as Kotlin. The types are
   * checked only at run time.
   */
  public <O> Target<O, Exception> named(String method, Object input) {
    return new Target<>(to(), ActorType.of(type).named(method), input);
  }

  /**
   * Calls the method and waits for its result. Pawl records the call, so a retry of the calling method or a replay of a {@link Workflow} does
   * not repeat its effect. See {@link Target#call}.
   */
  public <I, O, X extends Exception> O call(Method1<A, I, O, X> method, I input) throws X { return target(method, input).call(); }

  /** Calls the method and waits until it ends. See {@link Target#call}. */
  public <O, X extends Exception> O call(Method0<A, O, X> method) throws X { return target(method).call(); }

  /** Calls the method and waits until it ends. See {@link Target#call}. */
  public <I, X extends Exception> void call(Void1<A, I, X> method, I input) throws X { target(method, input).call(); }

  /** Calls the method and waits until it ends. See {@link Target#call}. */
  public <X extends Exception> void call(Void0<A, X> method) throws X { target(method).call(); }

  /**
   * Calls the method, and gives that call a name, by which a retry of the calling method finds its record. See
   * {@link Target#once(String)}.
   */
  public <I, O, X extends Exception> O once(String name, Method1<A, I, O, X> method, I input) throws X { return target(method, input).once(name); }

  /** Calls the method, and gives that call a name. See {@link Target#once(String)}. */
  public <O, X extends Exception> O once(String name, Method0<A, O, X> method) throws X { return target(method).once(name); }

  /** Calls the method, and gives that call a name. See {@link Target#once(String)}. */
  public <I, X extends Exception> void once(String name, Void1<A, I, X> method, I input) throws X { target(method, input).once(name); }

  /** Calls the method, and gives that call a name. See {@link Target#once(String)}. */
  public <X extends Exception> void once(String name, Void0<A, X> method) throws X { target(method).once(name); }

  /**
   * Starts the workflow or method, and returns without waiting for the result. Once it returns, no crash can lose the request. If the workflow
   * already has a run with this id, it returns that run and ignores the input. See {@link Target#start()}.
   */
  public <I, O, X extends Exception> Invocation<O, X> start(Method1<A, I, O, X> method, I input) { return target(method, input).start(); }

  /** Starts the workflow or method, and returns without waiting for its end. See {@link Target#start()}. */
  public <O, X extends Exception> Invocation<O, X> start(Method0<A, O, X> method) { return target(method).start(); }

  /** Starts the workflow or method, and returns without waiting for its end. See {@link Target#start()}. */
  public <I, X extends Exception> Invocation<Void, X> start(Void1<A, I, X> method, I input) { return target(method, input).start(); }

  /** Starts the workflow or method, and returns without waiting for its end. See {@link Target#start()}. */
  public <X extends Exception> Invocation<Void, X> start(Void0<A, X> method) { return target(method).start(); }

  /**
   * Returns a handle for the existing run of a {@link Workflow} with this id, and never starts one. If there is no such run, you get the error
   * {@code not_found}.
   */
  public <I, O, X extends Exception> Invocation<O, X> attach(Method1<A, I, O, X> function) { return findRun(function); }

  /** Returns a handle for the existing run with this id, and never starts one. See {@link #attach(Method1)}. */
  public <O, X extends Exception> Invocation<O, X> attach(Method0<A, O, X> function) { return findRun(function); }

  /** Returns a handle for the existing run with this id, and never starts one. See {@link #attach(Method1)}. */
  public <I, X extends Exception> Invocation<Void, X> attach(Void1<A, I, X> function) { return findRun(function); }

  /** Returns a handle for the existing run with this id, and never starts one. See {@link #attach(Method1)}. */
  public <X extends Exception> Invocation<Void, X> attach(Void0<A, X> function) { return findRun(function); }

  /**
   * Ends the running method or workflow, and continues with this one (a tail call). Write {@code return ref.tail(...)}, and do nothing after
   * it. See {@link Target#tail()}.
   */
  public <I, O, X extends Exception> O tail(Method1<A, I, O, X> method, I input) throws X { return target(method, input).tail(); }

  /** Ends the running method or workflow, and continues with this one. Do nothing after it. See {@link Target#tail()}. */
  public <O, X extends Exception> O tail(Method0<A, O, X> method) throws X { return target(method).tail(); }

  /** Ends the running method or workflow, and continues with this one. Do nothing after it. See {@link Target#tail()}. */
  public <I, X extends Exception> void tail(Void1<A, I, X> method, I input) throws X { target(method, input).tail(); }

  /** Ends the running method or workflow, and continues with this one. Do nothing after it. See {@link Target#tail()}. */
  public <X extends Exception> void tail(Void0<A, X> method) throws X { target(method).tail(); }

  /**
   * Sends a one-way request from a method or a workflow, and does not wait. From a method, it is sent only if that method succeeds. From other
   * code, use {@link #start}. See {@link Target#tell()}.
   */
  public <I> void tell(Void1<A, I, ?> method, I input) { target(method, input).tell(); }

  /** Sends a one-way request from a method or a workflow, and does not wait. See {@link Target#tell()}. */
  public void tell(Void0<A, ?> method) { target(method).tell(); }

  /**
   * Sends a one-way request that runs after a delay, even across restarts. Call it in a method or a workflow. See
   * {@link Target#later(Duration)}.
   */
  public <I> void later(Duration after, Void1<A, I, ?> method, I input) { target(method, input).later(after); }

  /** Sends a one-way request that runs after a delay, even across restarts. See {@link Target#later(Duration)}. */
  public void later(Duration after, Void0<A, ?> method) { target(method).later(after); }

  /**
   * In a workflow: starts a child workflow or method, and returns a handle for its result. Wait for it with {@link Question#await},
   * {@link Workflow#all} or {@link Workflow#any}. See {@link Target#delegate(String)}.
   */
  public <I, O> Question<O> delegate(String name, Method1<A, I, O, ?> method, I input) { return target(method, input).delegate(name); }

  /** Starts a child workflow or method, and returns a handle for its result. See {@link Target#delegate(String)}. */
  public <O> Question<O> delegate(String name, Method0<A, O, ?> method) { return target(method).delegate(name); }

  /** Starts a child workflow or method, and returns a handle for its result. See {@link Target#delegate(String)}. */
  public <I> Question<Void> delegate(String name, Void1<A, I, ?> method, I input) { return target(method, input).delegate(name); }

  /** Starts a child workflow or method, and returns a handle for its result. See {@link Target#delegate(String)}. */
  public Question<Void> delegate(String name, Void0<A, ?> method) { return target(method).delegate(name); }

  /**
   * Sends an event (signal) to this run or actor. Pawl buffers the event until the code waits for its name, as with {@link Workflow#receive}.
   * That suits a webhook, which may arrive early or twice.
   *
   * <p>Events with the same name are delivered in order, each once, to the oldest wait for that name. Pawl keeps events and their keys for 7
   * days, or for as long as their run is open. If you call this in a method of an actor, the event is sent only if the method succeeds.
   *
   * @param key an idempotency key, such as the webhook's id: of several events with the same key, only the first counts. It may be null
   */
  public void offer(String name, Object value, String key) {
    Context.change(offerOf(name, value, key).with("to", to()));
  }

  /**
   * Sends an event from a workflow, like {@link #offer(String, Object, String)}, and declares whether a redo of the workflow sends the event
   * again. See {@link Declaration}.
   */
  public void offer(String name, Object value, String key, Declaration declared) {
    Context.change(offerOf(name, value, key).with("to", to()).with("declared", declared.member()));
  }

  /**
   * Sends an event like {@link #offer}, but throws the error {@code not_found} if the run has already ended. Use it when the sender must learn
   * that it is too late. With plain {@code offer}, Pawl lists a late event in {@code pawl problems} instead.
   *
   * <p>It does not throw if the run already received an event with this name and key. Only a client can call it, not a workflow or an actor.
   */
  public void offerUnlessEnded(String name, Object value, String key) {
    Context.change(offerOf(name, value, key).with("to", to()).with("unless_ended", true));
  }

  /**
   * Sends an event to the run of a workflow, and waits for the run's reply ({@link Question#reply}). Use it when the sender needs an answer,
   * such as whether an address change was accepted. It can throw these errors:
   *
   * <ul>
   *   <li>{@code not_found}: the run ended without receiving the request.
   *   <li>{@code bad_payload}: the value does not decode as the type that the run expects.
   *   <li>{@code no_reply}: the run received the request, and then ended or made a tail call without replying.
   *   <li>{@code parked}: the run is paused until a fix or an operator's command.
   * </ul>
   *
   * <p>A method of an actor must make the request inside an action, and pass the action's key.
   *
   * <p>In a workflow, the request is a step, and the key must be null. The calling run waits on disk, even while the other run is parked. A
   * cancellation withdraws the request. So does the timeout, which throws {@link Expired}. But if the other run already received the request,
   * the wait continues.
   *
   * @param key an idempotency key: a repeated request with the same key gets the first reply
   * @param timeout how long to wait, or null for no limit. Outside of workflows, the wait then ends with the error {@code outcome_unknown},
   *     and the request stays open
   */
  public <R> R request(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return replyTo(offerOf(name, value, key).with("to", to()), reply, timeout);
  }

  /**
   * Sends a request from a workflow to another run, with an undo (compensation) as for an action. The timeout and the undo may be null. See
   * {@link #request(String, Object, String, Class, Duration)}.
   */
  public <R> R request(String name, Object value, Class<R> reply, Duration timeout, Target<?, ?> undo) {
    Context.inWorkflow("a request without a key");
    Message offer = offerOf(name, value, null).with("to", to());
    return replyTo(offer.with("undo", Target.undoOf(undo, offer.get("value"))), reply, timeout);
  }

  static <R> R replyTo(Message offer, Class<R> reply, Duration timeout) {
    var code = Context.get();
    offer.with("within", timeout);
    if (code.run() != null && code.action() == null) return replyToStep(offer, reply);
    if (code.own() != null) offer.with("of", code.run().number).with("action", code.own().key);
    boolean isRepeatable = offer.has("key") && code.run() != null && code.run().isWorkflow();
    try {
      return Context.request(offer.with("reply", true), null).value(Codec.of(reply), null);
    } catch (PawlError e) {
      if (isRepeatable && e.code().equals("parked")) Errors.OF_PARKED_RUN.add(e);
      throw e;
    }
  }

  private static <R> R replyToStep(Message offer, Class<R> reply) {
    if (!Context.get().run().isWorkflow()) {
      throw Misuse.refused(new PawlError("bad_method", "request cannot be called directly in a method of an actor, "
          + "because it takes effect at once, even if the method then fails: call it inside act, or in a workflow"));
    }
    Run run = Context.inWorkflow("request");
    OpenTransactions.check(run, "wait for", offer.text("name"));
    return Context.request(offer.with("op", "request"), run).value(Codec.of(reply), null);
  }

  static Message offerOf(String name, Object value, String key) {
    return Message.of("offer").with("name", name).with("value", Codec.loose("the event", value)).with("key", key);
  }

  /**
   * Sends an event to this run or actor, which must already be waiting for this name. If the event may arrive earlier, use {@link #offer},
   * which buffers it. A method or a workflow must call this inside an action. See {@link Pawl#answer}.
   */
  public void answer(String name, Object value) {
    Pawl.answer(Actions.requestAboutAnswer(Message.of("find").with("to", to()).with("name", name)).id(), value);
  }

  /**
   * Cancels the run with this id. For an actor, it cancels the invocation that currently holds the actor, and those that wait there for
   * events. Requests in the actor's queue still run. If there is nothing to cancel, it does nothing. See {@link Invocation#cancel} for the
   * effects.
   */
  public void cancel(String reason) {
    cancelRun(reason);
  }

  /** Cancels the run of a workflow, like {@link #cancel}, and returns whether there was an open run. */
  public boolean cancelRun(String reason) {
    String[] ids = Context.request(Message.of("holders").with("to", to())).value(Codec.of(String[].class), null);
    Invocation.stop(List.of(ids), null, reason);
    return ids.length > 0;
  }

  /**
   * Cancels the run of a workflow, even if the cancellation arrives before the start. It returns whether there was an open run.
   *
   * <p>If there is none, Pawl buffers the cancellation, and a run that starts later ends as canceled before any of its code runs. If the run
   * has already ended, or does not start within 7 days, Pawl lists the cancellation in {@code pawl problems}.
   */
  public boolean cancelRunOrWait(String reason) {
    boolean found = cancelRun(reason);
    if (!found) Context.change(Message.of("offer").with("to", to()).with("cancels", true).with("reason", reason));
    return found;
  }

  /**
   * Registers a method of the running actor that Pawl runs once when the invocation ends, after any number of tail calls and with any outcome.
   * Use it to clean up. The method's {@link Answer} has the invocation's error, or none after a success.
   *
   * <p>If the last step is on this actor, the method runs before the actor's next request. A cancellation does not stop it.
   */
  public void defer(Void1<A, Answer<Void>, ?> method) {
    Run run = Context.running("defer");
    run.effect(Message.of("defer").with(target(method, null).members));
  }

  /**
   * Streams a {@link PawlLog} of this actor to a client: first the existing entries, and then each change. Close the feed when you are done.
   * While the engine is unreachable, the feed waits.
   *
   * @param log the name of the field
   * @param after null for all entries, {@code "-20"} for the last 20, or the {@link Update#cursor} of the last update that the client has. A
   *     cursor is valid in every process, and after any failure
   */
  public <V> Feed<Update<V>> follow(String log, Class<V> entries, String after) {
    return Feed.follow(NamedLog.ofActor(this, log, entries), after);
  }

  /**
   * Streams the log of this run of a {@link Workflow}, as {@link #follow(String, Class, String)} does for an actor. The feed ends with the run.
   * It throws the error {@code not_found} if there is no such run.
   */
  public <V> Feed<Update<V>> follow(Class<V> entries, String after) {
    return Feed.follow(NamedLog.ofRun(this, entries, "follow"), after);
  }

  /**
   * Returns the committed entries of a {@link PawlLog} of this actor with their positions, from a position on. The stream ends with the entry
   * that was the last one at this call. Clients, methods and actions can use it. A workflow reads a log in an action.
   */
  public <V> Stream<Map.Entry<Long, V>> readLog(String log, Class<V> entries, long first) {
    return NamedLog.ofActor(this, log, entries).entries(first);
  }

  /** Reads the log of this workflow's run in the same way. It throws the error {@code not_found} if there is no such run. */
  public <V> Stream<Map.Entry<Long, V>> readLog(Class<V> entries, long first) {
    return NamedLog.ofRun(this, entries, "readLog").entries(first);
  }

  /**
   * Streams the result of a {@link ReadOnly} method to a client: now, and whenever it changes. Close the feed when you are done. See
   * {@link Target#watch}.
   */
  public <I, O> Feed<O> watch(Method1<A, I, O, ?> method, I input) { return target(method, input).watch(); }

  /** Streams the result of a read-only method to a client, whenever it changes. See {@link Target#watch}. */
  public <O> Feed<O> watch(Method0<A, O, ?> method) { return target(method).watch(); }

  /** Removes the schedule with this name, which {@link Target#schedule} created. */
  public void unschedule(String name) {
    Context.change(Message.of("unschedule").with("name", name).with("to", to()));
  }

  /**
   * Lists the schedules of this actor or workflow id, ordered by name. In a workflow, Pawl records the list for replays. A workflow must
   * pause, trigger and backfill schedules inside an action.
   */
  public List<ScheduleInfo> schedules() {
    return Schedules.list(actorType().name, id);
  }

  /**
   * Stops a schedule from firing until you call {@link #unpauseSchedule}. Setting the schedule again does not end the pause. It throws the
   * error {@code not_found} if there is no such schedule.
   */
  public void pauseSchedule(String name) {
    Schedules.pause(this, name, true);
  }

  /** Ends the pause of a schedule. The schedule fires again at its next regular time. */
  public void unpauseSchedule(String name) {
    Schedules.pause(this, name, false);
  }

  /**
   * Fires a schedule now, even if it is paused. It returns the id of the new run, or "" if the schedule runs a method of an actor. The
   * schedule's {@link When#overlap} and any limits still apply.
   */
  public String triggerSchedule(String name) {
    return Schedules.trigger(this, name, Schedules.newKey());
  }

  /**
   * Fires a schedule now, like {@link #triggerSchedule(String)}, but only once for each key. Use this form in code that can run again, such as
   * an action.
   */
  public String triggerSchedule(String name, String key) {
    return Schedules.trigger(this, name, key);
  }

  /**
   * Starts a run for each time at which a workflow's schedule was due in a past range, for example to catch up after a pause. The range
   * includes {@code from} and excludes {@code until}.
   *
   * <p>A time that already has a run is left out, unless that run was skipped, or was canceled before it started.
   *
   * <p>It throws the error {@code bad_payload}, and starts nothing, if the range has a firing in the future, more than 1,000 firings, or a firing
   * that may have run before: its run was purged or is older than its {@link Keep} time, or the schedule had other times then.
   */
  public Backfilled backfillSchedule(String name, Instant from, Instant until) {
    return backfillSchedule(name, from, until, false);
  }

  /** Like {@link #backfillSchedule(String, Instant, Instant)}. If {@code repeat} is true, the firings that may have run before run again. */
  public Backfilled backfillSchedule(String name, Instant from, Instant until, boolean repeat) {
    return Schedules.backfill(this, name, from, until, repeat);
  }

  ActorType actorType() {
    return ActorType.of(type);
  }

  List<String> to() {
    return List.of(ActorType.of(type).name, id);
  }

  private <O, X extends Exception> Invocation<O, X> findRun(Serializable function) {
    ActorMethod method = ActorType.of(type).referred(function);
    if (!method.owner().isWorkflow) throw new PawlError("bad_method", method.owner().name + " is not a workflow: call Pawl.attach with the id of the Invocation that start returned");
    return new Invocation<>(Context.request(Message.of("find").with("to", to()).with("method", method.name())).id(), method.result(), method);
  }

  private <O, X extends Exception> Target<O, X> bind(Serializable method, Object input) {
    return new Target<>(to(), ActorType.of(type).referred(method), input);
  }
}
