package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;

/** One attempt of a method, on a thread of its own. That of a workflow has a further thread for each branch. */
final class Run implements Runnable {
  final Link link;
  final Instance instance;
  final Message message;
  final long number;
  final Map<Long, Message> requests = new LinkedHashMap<>(); // unanswered; guarded by the link
  volatile Ahead ahead; // null unless the unanswered idle has come with answers
  final Turns turns; // null unless it is a workflow
  final Replay replay; // null unless it is a workflow
  final Steady steady; // null in a read-only method
  volatile boolean over; // it has ended, or no longer counts
  volatile PawlError mistake; // it fails the method, even if that catches it
  /** Logs the exception of an action as it was thrown, by the exception that the method has received for it. */
  final Map<Throwable, Runnable> actionExceptions = Collections.synchronizedMap(new IdentityHashMap<>(0));
  ActorMethod method;
  int delegates; // so far
  Copies copies; // null until the method uses a map
  private final LineWriter writer; // of its connection
  private final List<Thread> threads = new ArrayList<>(1); // guarded by this, as the next one
  private final List<Thread> acting = new ArrayList<>(); // those that run the code of an action
  volatile boolean interrupted; // a cancellation has reached its actions
  volatile boolean rests; // it is over since its workflow goes to disk
  private int ignoredEnds; // counts the uses of Pawl by a workflow that is over
  private Message tail;
  private boolean ended, failedInActivate;

  Run(Link link, LineWriter writer, Instance instance, Message message) {
    this.link = link;
    this.writer = writer;
    this.instance = instance;
    this.message = message;
    number = message.number("run");
    boolean isWorkflow = message.text("method").equals(Workflow.METHOD);
    steady = Steady.of(message);
    replay = isWorkflow ? new Replay(message, steady) : null;
    turns = isWorkflow ? new Turns(this::confirmIdle) : null;
  }

  boolean isWorkflow() {
    return turns != null;
  }

  void askIdle(Message question) {
    if (question.has("ahead")) ahead = new Ahead(question.get("ahead"));
    turns.askIdle();
  }

  private void confirmIdle() {
    if (ahead != null && takeAhead()) return;
    ahead = null;
    writer.add(Message.of("idle").with("run", number).line());
    writer.flush(false);
  }

  /** Gives the idle code the next of the answers that were sent ahead, or returns false. The engine's question stays open. */
  private boolean takeAhead() {
    Message done;
    Reply reply;
    synchronized (link) {
      if (over || (done = ahead.take(requests.values())) == null) return false;
      writer.add(Message.of("took").with("run", number).with("of", done.number("n")).line());
      reply = link.answered(done).orElseThrow();
    }
    reply.complete(done);
    turns.askIdle();
    return true;
  }

  /** Returns Type/id. */
  String actor() {
    return String.join("/", message.<List<String>>get("to"));
  }

  ActorType type() {
    return instance.hosted.type;
  }

  @Override
  public String toString() {
    return isWorkflow() || type().isUndoFunction ? type().name : type().name + "." + message.text("method");
  }

  @Override
  public void run() {
    try {
      onThisThread(() -> {
        byte[] end = new Context(this, message.get("labels"), null).within(this::attempt);
        ended = true;
        link.end(this, writer, end);
      });
    } catch (RuntimeException | Error e) { // such as a lack of memory; without an end, the actor would stay locked
      writer.abort();
      throw e;
    }
    writer.flush(link.quiet());
  }

  /** Runs code of this run on the calling thread, which is interrupted if the run no longer counts. A method holds the turn of its actor. */
  void onThisThread(Runnable code) {
    synchronized (this) {
      threads.add(Thread.currentThread());
    }
    if (isWorkflow()) ForeignThreads.watch();
    else instance.turn.lock();
    try {
      code.run();
    } finally {
      if (!isWorkflow()) instance.turn.unlock();
      synchronized (this) {
        threads.remove(Thread.currentThread());
      }
    }
  }

  synchronized List<Thread> threads() {
    return List.copyOf(threads);
  }

  /** Parks the run of a workflow, and ends its code without an exception that it could handle. */
  RuntimeException park(String why) {
    report(Message.of("park").with("error", new Message().with("message", why)));
    link.cancel(this, true);
    throw cancellation();
  }

  /** Reports whether the code of an attempt, which may be null, no longer counts. One that finishes still counts while its run is being parked. */
  boolean isOverFor(ActionTry own) {
    return over && !(rests && own != null && own.finishes);
  }

  /** Ends a dry pass whose code cannot continue without the real result of a new step. */
  RuntimeException endPass() {
    report(Message.of("needs_result"));
    link.cancel(this, true);
    throw cancellation();
  }

  /** Ends a run that cannot begin or continue now. */
  void postpone(String why) {
    link.end(this, writer, Message.of("end").with("run", number).with(Errors.again(new Retry(why))).line());
    writer.flush(false);
  }

  /** The threads of a run that rests all wait for Pawl, so they need no interrupt, which would disturb their finally blocks. */
  synchronized void cancel(boolean rests) {
    this.rests = rests;
    over = true;
    if (!rests) threads.forEach(Thread::interrupt);
  }

  /** Passes a cancellation on to the actions that run, and to later ones. */
  synchronized void interruptActions() {
    if (interrupted) return;
    interrupted = true;
    acting.forEach(Thread::interrupt);
  }

  /** Runs the code of an action. A cancellation interrupts the thread only meanwhile. */
  <T> T interruptible(Callable<T> code) throws Exception {
    var c = Context.get();
    if (c.takesCancels()) beginAction();
    try {
      return code.call();
    } finally {
      if (c.takesCancels()) endAction(); // a save of progress may have changed that
    }
  }

  /** Clears the interrupt of a timeout on the thread of its action, unless that thread has another reason to stop. */
  synchronized void clearTimeOut() {
    if (!over && !(interrupted && acting.contains(Thread.currentThread()))) Thread.interrupted();
  }

  synchronized void beginAction() {
    acting.add(Thread.currentThread());
    if (interrupted) Thread.currentThread().interrupt();
  }

  private synchronized void endAction() {
    acting.remove(Thread.currentThread());
    if (interrupted && !over) Thread.interrupted();
  }

  private byte[] attempt() {
    try {
      instance.guard.enter();
      check();
      method = type().named(message.text("method"));
      if (!instance.active && message.has("obj")) link.deactivations.await(instance);
      instance.refreshFor(this);
      if (!instance.active && message.has("obj")) activate();
      Unreadable.checkInput(this);
      Object value = Hooks.around(Hook.Kind.METHOD, message.get("to"), method.name(), () -> method.invoke(instance.actor, message));
      return success(value);
    } catch (Throwable e) {
      var end = failure(Errors.unwrapped(e, method), Sources.stepsOf(e));
      byte[] line = message.has("read") ? end.line() : instance.peek(end).orElseGet(() -> end.with("discarded", true).line());
      instance.rollBack();
      return line;
    } finally {
      instance.guard.leave();
    }
  }

  private void activate() throws Exception {
    instance.active = true; // for a call that comes back meanwhile
    try {
      if (instance.hosted.activates) runHook();
    } catch (Throwable e) {
      instance.active = false;
      failedInActivate = true;
      throw e;
    }
    if (instance.hosted.activates || instance.hasOwnFirstValue()) { // the engine must not take these changes for the method's own
      var activated = Message.of("activated").with("run", number);
      writer.add(instance.peek(activated).orElseGet(activated::line));
    }
  }

  private void runHook() throws Exception {
    if (steady == null || isWorkflow()) {
      instance.actor.activate();
      return;
    }
    steady.beginActivate();
    instance.actor.activate();
    steady.endActivate();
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

  private Message failure(Throwable e, List<Object> steps) {
    boolean noOutcome = over || e instanceof InterruptedException || e instanceof OutOfMemoryError;
    Message ending = noOutcome ? Errors.again(e) : Errors.ending(e, method);
    var error = new Message().with(ending.<Message>get("error")).with("steps", steps);
    if (message.has("replays") && "bad_payload".equals(error.text("code"))) error.with("message", Mismatch.withoutValues(error.text("message")));
    ending.with("error", error);
    Backoff policy = method == null ? null : Layout.policy(method.reflected());
    if (policy != null && !Pawl.isInDoubt(e) && policy.selects(e)) ending.with("retry", true); // an action in doubt has had its own attempts
    String where = link.where(e);
    if (where == null && !message.has("dry") && !message.has("rehearsal") && !ending.has("retry") && ending.<Message>get("error").has("stack")) logBug(e);
    return Message.of("end").with("run", number).with("in_activate", failedInActivate ? true : null).with(ending).with("where", where);
  }

  private void logBug(Throwable e) {
    Runnable ofAction = actionExceptions.get(e);
    if (ofAction != null) ofAction.run();
    else if (!(e instanceof PawlException)) Log.error(this + " has thrown, in invocation " + message.text("inv") + " of " + actor(), e);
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
    if (over && isWorkflow()) AttemptOver.slowDownLoop(this, ++ignoredEnds);
    if (over) throw cancellation();
    if (tail != null) throw tailMisuse();
  }

  void tail(Message members) {
    tail = link.addressed(members, this);
  }

  /** Sends something that is recorded with the outcome, or in a workflow at once. */
  void effect(Message m) {
    if (message.has("read")) throw readOnly(m.text("op"));
    writer.add(link.addressed(m, this).line());
    if (isWorkflow()) writer.flush(false);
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

  /** Throws the reason why the code cannot continue. */
  RuntimeException cancellation() {
    throw Unchecked.rethrow(whyOver());
  }

  Throwable whyOver() {
    return isWorkflow() ? new AttemptOver(toString()) : new CancellationException("this attempt of " + this + " is over");
  }

  private PawlError tailMisuse() {
    return new PawlError("tail_misuse", this + " continues after its tail call. A tail call must be the last thing that a method does: write return ref.tail(...)");
  }

  private PawlError readOnly(String deed) {
    return new PawlError("read_only", this + " is read-only, and cannot " + deed + ": remove @ReadOnly");
  }
}
