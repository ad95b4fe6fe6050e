package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;

/** One attempt of a method, on a thread of its own. */
final class Run implements Runnable {
  final Link link;
  final Instance instance;
  final Message message;
  final long number;
  final Set<Long> requests = new HashSet<>(); // unanswered; guarded by the link
  volatile boolean over; // it has ended, or no longer counts
  volatile PawlError mistake; // it fails the method, even if that catches it
  ActorMethod method;
  int delegates; // so far
  Copies copies; // null until the method uses a map
  private final LineWriter writer; // of its connection
  private Thread thread; // guarded by this
  volatile boolean interrupted; // a cancel has reached its actions
  volatile boolean late; // the try of its action has timed out
  private Thread acting; // the thread while it runs the code of an action; guarded by this
  private Message tail;
  private boolean ended;

  Run(Link link, LineWriter writer, Instance instance, Message message) {
    this.link = link;
    this.writer = writer;
    this.instance = instance;
    this.message = message;
    number = message.number("run");
  }

  ActorType type() {
    return instance.hosted.type;
  }

  @Override
  public String toString() {
    return type().name + "." + message.text("method");
  }

  @Override
  public void run() {
    runsOn(Thread.currentThread());
    instance.turn.lock();
    try {
      byte[] end = new Context(this, message.get("labels"), null).within(this::attempt);
      ended = true;
      link.end(this, writer, end);
    } catch (RuntimeException | Error e) { // such as a lack of memory; without an end, the actor would stay locked
      writer.abort();
      throw e;
    } finally {
      instance.turn.unlock();
      runsOn(null);
    }
    writer.flush(link.quiet());
  }

  /** Ends a run that cannot begin now. */
  void postpone(String why) {
    link.end(this, writer, Message.of("end").with("run", number).with(Errors.again(new Retry(why))).line());
    writer.flush(false);
  }

  private synchronized void runsOn(Thread t) {
    thread = t;
  }

  synchronized void cancel() {
    over = true;
    if (thread != null) thread.interrupt();
  }

  /** Passes a cancel on to the action that runs, and to later ones. */
  synchronized void interruptActions() {
    if (interrupted) return;
    interrupted = true;
    if (acting != null) acting.interrupt();
  }

  /** Runs the code of an action. A cancel interrupts the thread only meanwhile. */
  <T> T interruptible(Callable<T> code) throws Exception {
    actsOn(Thread.currentThread());
    try {
      return code.call();
    } finally {
      actsOn(null);
    }
  }

  /** Interrupts the action whose try has timed out, or with false ends that state on the thread of the action. */
  synchronized void timeOut(boolean now) {
    if (now) acting.interrupt();
    else if (late && !over && !interrupted) Thread.interrupted();
    late = now;
  }

  private synchronized void actsOn(Thread t) {
    acting = t;
    if (interrupted && t != null) t.interrupt();
    else if (interrupted && !over) Thread.interrupted();
  }

  private byte[] attempt() {
    try {
      instance.guard.enter();
      check();
      method = type().named(message.text("method"));
      instance.refresh();
      if (!instance.active && message.has("obj")) activate();
      Object value = Hooks.around(Hook.Kind.METHOD, message.get("to"), method.name(), () -> method.invoke(instance.actor, message));
      return success(value);
    } catch (Throwable e) {
      instance.rollBack();
      return failure(Errors.unwrapped(e, method));
    } finally {
      instance.guard.leave();
    }
  }

  private void activate() throws Exception {
    instance.active = true; // for a call that comes back meanwhile
    try {
      instance.actor.activate();
    } catch (Throwable e) {
      instance.active = false;
      throw e;
    }
  }

  private byte[] success(Object value) {
    if (over) throw cancellation();
    if (mistake != null) throw mistake;
    if (instance.incoming.get() != null) throw new Retry("the state was replaced while the method ran");
    if (copies != null && !message.has("read")) copies.check(this);
    var end = Message.of("end").with("run", number);
    if (tail == null) return commit(end.with("value", method.result().write("the result", value).orAbsent()));
    boolean placeholder = value == null || value.equals(false) || value.equals('\0') || value instanceof Number n && n.doubleValue() == 0;
    if (!placeholder) throw tailMisuse();
    return commit(end.with(tail));
  }

  private byte[] commit(Message m) {
    if (!message.has("read")) return instance.commit(m);
    var changed = instance.changed();
    if (changed.isPresent()) throw readOnly("change the field " + changed.get());
    return m.line();
  }

  private byte[] failure(Throwable e) {
    boolean noOutcome = over || e instanceof InterruptedException || e instanceof OutOfMemoryError;
    Message ending = noOutcome ? Errors.again(e) : Errors.ending(e, method);
    Backoff policy = method == null ? null : Layout.policy(method.reflected());
    if (policy != null && !Pawl.outcomeUnknown(e) && policy.selects(e)) ending.with("retry", true); // an action in doubt has had its own tries
    String where = link.where(e);
    if (where == null && !ending.has("retry") && !(e instanceof Failure) && ending.<Message>get("error").has("stack")) {
      Log.error(this + " has thrown, in invocation " + message.text("inv"), e);
    }
    return Message.of("end").with("run", number).with(ending).with("where", where).line();
  }

  /** Sends the changes so far, as soon as the method waits: a call is about to come back to the actor. */
  void flush() {
    instance.turn.lock();
    try {
      if (ended) return;
      instance.refresh();
      writer.add(commit(Message.of("changes").with("run", number)));
    } catch (RuntimeException | Error e) {
      instance.rollBack();
      writer.add(Message.of("changes").with("run", number).with(Errors.ending(e, null)).line());
    } finally {
      instance.turn.unlock();
    }
    writer.flush(true);
  }

  /** Throws unless the method may still use Pawl. */
  void check() {
    if (over) throw cancellation();
    if (tail != null) throw tailMisuse();
  }

  void tail(Message members) {
    tail = link.addressed(members, this);
  }

  /** Sends something that is recorded with the outcome. */
  void effect(Message m) {
    if (message.has("read")) throw readOnly(m.text("op"));
    writer.add(link.addressed(m, this).line());
  }

  /**
   * Sends a message that gets no answer, and returns it as the engine would send it back. It returns when the line is
   * written, so that the line arrives even if the code behind it ends the process.
   */
  Message report(Message m) {
    check();
    byte[] line = m.with("run", number).line();
    writer.add(line);
    writer.flushAndWait(link.quiet());
    return Message.parse(new String(line, 0, line.length - 1, UTF_8));
  }

  CancellationException cancellation() {
    return new CancellationException("this attempt of " + this + " is over");
  }

  private PawlError tailMisuse() {
    return new PawlError("tail_misuse", this + " goes on after its tail call: write return ref.tail(...)");
  }

  private PawlError readOnly(String deed) {
    return new PawlError("read_only", this + " is read-only, and cannot " + deed + ": remove @ReadOnly");
  }
}
