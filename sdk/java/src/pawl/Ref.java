package pawl;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Refers to an actor, wherever it runs. A method is given as {@code Stock::take}, and throws here as it does there.
 * Most methods of this class are short for those of {@link Target}, which has more. It is safe for concurrent use.
 */
@SuppressWarnings("overloads") // a reference to a method selects the right one
public record Ref<A extends Actor>(Class<A> type, String id) {
  /** A method with an input and a result. */
  public interface Method1<A, I, O, X extends Exception> extends Serializable {
    O on(A actor, I input) throws X;
  }

  /** A method with a result. */
  public interface Method0<A, O, X extends Exception> extends Serializable {
    O on(A actor) throws X;
  }

  /** A method with an input. */
  public interface Void1<A, I, X extends Exception> extends Serializable {
    void on(A actor, I input) throws X;
  }

  /** A method with neither. */
  public interface Void0<A, X extends Exception> extends Serializable {
    void on(A actor) throws X;
  }

  public Ref {
    Objects.requireNonNull(id, "the id of an actor");
  }

  /** Binds a method to this actor and to a copy of the input. Nothing is sent yet. */
  public <I, O, X extends Exception> Target<O, X> target(Method1<A, I, O, X> method, I input) { return bind(method, input); }
  public <O, X extends Exception> Target<O, X> target(Method0<A, O, X> method) { return bind(method, null); }
  public <I, X extends Exception> Target<Void, X> target(Void1<A, I, X> method, I input) { return bind(method, input); }
  public <X extends Exception> Target<Void, X> target(Void0<A, X> method) { return bind(method, null); }

  /** Is {@code target} with the name of the method, for other languages of the JVM. Types are checked at run time. */
  public <O> Target<O, Exception> named(String method, Object input) {
    return new Target<>(to(), ActorType.of(type).named(method), input);
  }

  /** See {@link Target#call}. */
  public <I, O, X extends Exception> O call(Method1<A, I, O, X> method, I input) throws X { return target(method, input).call(); }
  public <O, X extends Exception> O call(Method0<A, O, X> method) throws X { return target(method).call(); }
  public <I, X extends Exception> void call(Void1<A, I, X> method, I input) throws X { target(method, input).call(); }
  public <X extends Exception> void call(Void0<A, X> method) throws X { target(method).call(); }

  /** See {@link Target#once(String)}. */
  public <I, O, X extends Exception> O once(String name, Method1<A, I, O, X> method, I input) throws X { return target(method, input).once(name); }
  public <O, X extends Exception> O once(String name, Method0<A, O, X> method) throws X { return target(method).once(name); }
  public <I, X extends Exception> void once(String name, Void1<A, I, X> method, I input) throws X { target(method, input).once(name); }
  public <X extends Exception> void once(String name, Void0<A, X> method) throws X { target(method).once(name); }

  /** See {@link Target#start()}. */
  public <I, O, X extends Exception> Invocation<O, X> start(Method1<A, I, O, X> method, I input) { return target(method, input).start(); }
  public <O, X extends Exception> Invocation<O, X> start(Method0<A, O, X> method) { return target(method).start(); }
  public <I, X extends Exception> Invocation<Void, X> start(Void1<A, I, X> method, I input) { return target(method, input).start(); }
  public <X extends Exception> Invocation<Void, X> start(Void0<A, X> method) { return target(method).start(); }

  /** Refers to the run of a {@link Workflow} with this id, and starts none. Without a run, its result is the error {@code not_found}. */
  public <I, O, X extends Exception> Invocation<O, X> attach(Method1<A, I, O, X> function) { return findRun(function); }
  public <O, X extends Exception> Invocation<O, X> attach(Method0<A, O, X> function) { return findRun(function); }
  public <I, X extends Exception> Invocation<Void, X> attach(Void1<A, I, X> function) { return findRun(function); }
  public <X extends Exception> Invocation<Void, X> attach(Void0<A, X> function) { return findRun(function); }

  /** See {@link Target#tail()}. */
  public <I, O, X extends Exception> O tail(Method1<A, I, O, X> method, I input) throws X { return target(method, input).tail(); }
  public <O, X extends Exception> O tail(Method0<A, O, X> method) throws X { return target(method).tail(); }
  public <I, X extends Exception> void tail(Void1<A, I, X> method, I input) throws X { target(method, input).tail(); }
  public <X extends Exception> void tail(Void0<A, X> method) throws X { target(method).tail(); }

  /** See {@link Target#tell()}. */
  public <I> void tell(Void1<A, I, ?> method, I input) { target(method, input).tell(); }
  public void tell(Void0<A, ?> method) { target(method).tell(); }

  /** See {@link Target#later(Duration)}. */
  public <I> void later(Duration after, Void1<A, I, ?> method, I input) { target(method, input).later(after); }
  public void later(Duration after, Void0<A, ?> method) { target(method).later(after); }

  /** A tail call that begins when a question is answered or has expired. The running actor is free meanwhile. */
  public <T, O, X extends Exception> O onAnswer(Question<T> question, Method1<A, Answer<T>, O, X> method) throws X {
    return target(method, null).onAnswer(question);
  }

  public <T, X extends Exception> void onAnswer(Question<T> question, Void1<A, Answer<T>, X> method) throws X {
    target(method, null).onAnswer(question);
  }

  /** See {@link Target#delegate(String)}. */
  public <I, O> Question<O> delegate(String name, Method1<A, I, O, ?> method, I input) { return target(method, input).delegate(name); }
  public <O> Question<O> delegate(String name, Method0<A, O, ?> method) { return target(method).delegate(name); }
  public <I> Question<Void> delegate(String name, Void1<A, I, ?> method, I input) { return target(method, input).delegate(name); }
  public Question<Void> delegate(String name, Void0<A, ?> method) { return target(method).delegate(name); }

  /**
   * A tail call that begins with all answers, in the given order. Meanwhile the running actor is free, and the invocation is on
   * disk. After a cancel it begins when the delegates have ended; those that had not finished have the error {@code canceled}.
   */
  public <T, O, X extends Exception> O onAll(List<Question<T>> questions, Method1<A, List<Result<T>>, O, X> method) throws X {
    return target(method, null).waitFor("all", questions);
  }

  public <T, X extends Exception> void onAll(List<Question<T>> questions, Void1<A, List<Result<T>>, X> method) throws X {
    target(method, null).waitFor("all", questions);
  }

  /**
   * A tail call that begins with the first answer, which may be an error. The other questions are withdrawn, and the other
   * delegates are cancelled. A delegate that succeeds all the same is taken back by its undo, or else reported to operators.
   */
  public <T, O, X extends Exception> O onAny(List<Question<T>> questions, Method1<A, Result<T>, O, X> method) throws X {
    return target(method, null).waitFor("any", questions);
  }

  public <T, X extends Exception> void onAny(List<Question<T>> questions, Void1<A, Result<T>, X> method) throws X {
    target(method, null).waitFor("any", questions);
  }

  /**
   * Sends an event, which Pawl stores until a question receives it. That suits a webhook, which may come early, or twice.
   * The offers to one actor and
   * name are used in order, each once, by the oldest question that a step waits for. Of those with one key the first counts; the
   * key may be null. Offers and keys last 7 days, or while their run is open. In a method, an offer is sent with the outcome.
   */
  public void offer(String name, Object value, String key) {
    Context.need("offers");
    Context.change(offerOf(name, value, key).with("to", to()));
  }

  /** An {@link #offer} of a workflow, with a declaration of what a redo does with the offer. */
  public void offer(String name, Object value, String key, Declaration declared) {
    Context.need("offers");
    Context.change(offerOf(name, value, key).with("to", to()).with("declared", declared.member()));
  }

  /**
   * A client's {@link #offer} to a workflow that throws the error not_found if the run has ended, unless the run has received an
   * offer with this name and key. Of other offers that a run does not receive, operators get a report.
   */
  public void offerUnlessEnded(String name, Object value, String key) {
    Context.need("events");
    Context.change(offerOf(name, value, key).with("to", to()).with("unless_ended", true));
  }

  /**
   * Makes an {@link #offer} to the run of a workflow, and returns the run's {@link Question#reply}. A request with a known key gets the
   * first reply to that key. A method makes a request inside an action, with the action's key.
   *
   * <p>The error is not_found if the run has ended without receiving the request, bad_payload if the value does not fit, no_reply if the
   * run has received it and ended or made a tail call, and parked while the run waits for an operator.
   *
   * <p>In a workflow a request is a step, and its key is null. The run waits on disk, also while the other run is parked. A cancel withdraws
   * the request, and so does the timeout, which throws {@link Expired}. If the other run has received the request, the wait continues.
   *
   * @param timeout the time after which the wait ends with the error outcome_unknown while the request stays open, or null for none
   */
  public <R> R request(String name, Object value, String key, Class<R> reply, Duration timeout) {
    return replyTo(offerOf(name, value, key).with("to", to()), reply, timeout);
  }

  /** The request of a workflow, with an undo that takes back its effect, as for an action. The timeout and the undo may be null. */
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
    App.link().need("replies");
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
    run.link.need("requests");
    OpenTransactions.check(run, "wait for", offer.text("name"));
    return Context.request(offer.with("op", "request"), run).value(Codec.of(reply), null);
  }

  static Message offerOf(String name, Object value, String key) {
    return Message.of("offer").with("name", name).with("value", Codec.loose("the event", value)).with("key", key);
  }

  /** Answers the open question of this actor that has a name. See {@link Pawl#answer}. */
  public void answer(String name, Object value) {
    Pawl.answer(Actions.requestAboutAnswer(Message.of("find").with("to", to()).with("name", name)).id(), value);
  }

  /**
   * Cancels the invocation that holds this actor, and those that wait here for answers: see {@link Invocation#cancel}.
   * It does nothing if there is none. Requests that are queued behind the holder still run.
   */
  public void cancel(String reason) {
    cancelRun(reason);
  }

  /** Cancels the run of a workflow as {@link #cancel} does, and reports whether it has found an open run. */
  public boolean cancelRun(String reason) {
    Context.need("cancel");
    String[] ids = Context.request(Message.of("holders").with("to", to())).value(Codec.of(String[].class), null);
    Invocation.stop(List.of(ids), null, reason);
    return ids.length > 0;
  }

  /**
   * Is {@link #cancelRun}, but a cancel that finds no open run waits for its run, as an offer does. That run then ends as canceled before
   * its code begins. If the run has ended already, or does not start within 7 days, operators get a report.
   */
  public boolean cancelRunOrWait(String reason) {
    Context.need("replies");
    boolean found = cancelRun(reason);
    if (!found) Context.change(Message.of("offer").with("to", to()).with("cancels", true).with("reason", reason));
    return found;
  }

  /**
   * Runs a method of the running actor once when the invocation ends, at whichever step and however it ends. The answer
   * has the error of the invocation, or none. If the last step is on this actor, the method runs before the next request
   * here. A cancel does not reach it.
   */
  public void defer(Void1<A, Answer<Void>, ?> method) {
    Run run = Context.running("defer");
    run.link.need("cancel");
    run.effect(Message.of("defer").with(target(method, null).members));
  }

  /**
   * Returns the entries of a {@link PawlLog}, and then each change. After is the cursor of the last update that the
   * client has, null for all entries, or "-20" for the last 20. A cursor is valid in every process and after every
   * failure. The feed waits while the engine is away.
   */
  public <V> Feed<Update<V>> follow(String log, Class<V> entries, String after) {
    return Feed.follow(this, log, entries, after);
  }

  /** See {@link Target#watch}. */
  public <I, O> Feed<O> watch(Method1<A, I, O, ?> method, I input) { return target(method, input).watch(); }
  public <O> Feed<O> watch(Method0<A, O, ?> method) { return target(method).watch(); }

  /** Removes a schedule of this actor. */
  public void unschedule(String name) {
    Context.change(Message.of("unschedule").with("name", name).with("to", to()));
  }

  /** Lists the schedules of this reference by name. A workflow records the list, and makes the other calls on schedules in an action. */
  public List<ScheduleInfo> schedules() {
    return Schedules.list(actorType().name, id);
  }

  /** Stops the firings of a schedule until {@link #unpauseSchedule}, also if it is set again meanwhile. It throws not_found if there is no such schedule. */
  public void pauseSchedule(String name) {
    Schedules.pause(this, name, true);
  }

  /** Lets a paused schedule continue with its next time. */
  public void unpauseSchedule(String name) {
    Schedules.pause(this, name, false);
  }

  /** Fires a schedule now, also during a pause, and returns the id of the run, or "" for an actor's method. The firing obeys overlap and limits. */
  public String triggerSchedule(String name) {
    return Schedules.trigger(this, name, Schedules.newKey());
  }

  /** Triggers with the same key fire once, so pass a key in code that can run again, such as an action. */
  public String triggerSchedule(String name, String key) {
    return Schedules.trigger(this, name, key);
  }

  /**
   * Starts a run for each time of a workflow's schedule from one time up to, but not including, another. A firing that has a run is left out,
   * unless it was skipped, was canceled before it began, or its {@link Keep} is over.
   * It throws bad_payload for a range with a firing in the future, or with over 1,000 firings.
   */
  public Backfilled backfillSchedule(String name, Instant from, Instant until) {
    return Schedules.backfill(this, name, from, until);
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
    Context.need("workflows");
    return new Invocation<>(Context.request(Message.of("find").with("to", to()).with("method", method.name())).id(), method.result(), method);
  }

  private <O, X extends Exception> Target<O, X> bind(Serializable method, Object input) {
    return new Target<>(to(), ActorType.of(type).referred(method), input);
  }
}
