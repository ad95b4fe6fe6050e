package pawl;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs the code of an action, and converts its end. */
final class Actions {
  private final Run run = Context.running("act");
  private final ActionExchange exchange = new ActionExchange(run);
  private final String name;
  private final Json input; // null for an action without one
  private final Codec result;
  private boolean transaction; // the code commits the key
  private Object written; // the code as the application has passed it; null for a transaction
  private Class<?> logged; // the class of the last exception that was logged

  private Actions(String name, Json input, Codec result) {
    this.name = Objects.requireNonNull(name);
    this.input = input;
    this.result = result;
  }

  static <T> T perform(String name, Codec result, Pawl.Action<T> code, Target<?, ?> undo, ActOption option, ActOption... more) {
    return named(name, result).writtenAs(code).perform(code, undo, option, more);
  }

  static void performVoid(String name, Pawl.VoidAction code, Target<?, ?> undo, ActOption option, ActOption... more) {
    named(name, Codec.of(Void.class)).writtenAs(code).perform(key -> {
      if (!DroppedWork.runAndAwait(code, key)) code.run(key);
      return null;
    }, undo, option, more);
  }

  static <I, T> T performOn(String name, Codec result, Pawl.ActionOn<I, T, ?> code, I input, Target<?, ?> undo, ActOption... options) {
    var eachTry = new TryInput<>(name, input);
    return on(name, eachTry, result).writtenAs(code).perform(key -> code.run(eachTry.take(), key), undo, null, options);
  }

  static <I> void performVoidOn(String name, Pawl.VoidActionOn<I, ?> code, I input, Target<?, ?> undo, ActOption... options) {
    var eachTry = new TryInput<>(name, input);
    on(name, eachTry, Codec.of(Void.class)).writtenAs(code).perform(key -> {
      I given = eachTry.take();
      if (!DroppedWork.runAndAwait(code, given, key)) code.run(given, key);
      return null;
    }, undo, null, options);
  }

  private Actions writtenAs(Object code) {
    written = code;
    return this;
  }

  static Actions named(String name, Codec result) {
    return new Actions(name, null, result);
  }

  static Actions on(String name, TryInput<?> input, Codec result) {
    return new Actions(name, input.encoded, result);
  }

  <T> T performTransaction(Pawl.Action<T> code, Target<?, ?> undo, ActOption[] options) {
    transaction = true;
    return perform(code, undo, null, options);
  }

  private <T> T perform(Pawl.Action<T> code, Target<?, ?> undo, ActOption option, ActOption[] more) {
    var begin = Message.of("act").with("name", name).with("input", input).with("undo", Target.undoOf(undo, input));
    if (transaction) begin.with("transaction", true);
    List<ActOption> options = Stream.concat(Stream.ofNullable(option), Stream.of(more)).toList();
    List<Backoff> policies = options.stream().filter(Backoff.class::isInstance).map(Backoff.class::cast).toList();
    if (policies.size() > 1) throw new PawlError("bad_method", "the action \"" + name + "\" has several Backoff options, and can have only one: chain the settings on one Backoff");
    Backoff policy = policies.isEmpty() ? run.type().defaultPolicy : policies.get(0).under(run.type().defaultPolicy);
    List<Limit> limits = options.stream().filter(Limit.class::isInstance).map(Limit.class::cast).toList();
    begin.with("backoff", policy.members);
    if (!limits.isEmpty()) begin.with("under", limits.get(0).members);
    if (limits.size() > 1) begin.with("also", limits.stream().skip(1).map(l -> l.members).toList());
    begin.with(Declaration.ofAction(name, options));
    OpenTransactions.check(run, "action", name);
    try (exchange) {
      Message reply = open(begin);
      if (reply.has("finding")) reply = request(acted().with(Finding.verdictOn(run, reply, result)));
      boolean recorded = !reply.has("key");
      if (recorded && run.replay != null) OpenTransactions.skipped(name);
      while (reply.has("key")) reply = tryOnce(reply, code, policy);
      return reply.has("guess") ? Placeholders.of(run, reply, result) : decode(reply.get("value"), recorded);
    }
  }

  /** Runs the attempt that the engine has permitted, and returns the answer to its end. */
  private Message tryOnce(Message permit, Pawl.Action<?> code, Backoff policy) {
    var own = new ActionTry(permit);
    var inside = new Context(run, Context.get().labels(), name, own, Context.get().cleansUp());
    Callable<Object> timed = () -> run.interruptible(() -> TimeLimit.enforce(run, own, policy, () -> Futures.awaited(code.run(permit.text("key")))));
    Callable<Object> oneTry = () -> inside.within(() -> Hooks.around(Hook.Kind.ACTION, run.message.get("to"), name, timed));
    Object value;
    try {
      if (!own.finishes || run.isOverFor(own)) run.check();
      if (written != null) DroppedPublishers.checkAction(written);
      value = run.isWorkflow() ? oneTry.call() : run.instance.guard.watch(run, name, oneTry);
      if (strayInterrupt()) throw new InterruptedException("the thread was interrupted, so the result may be incomplete");
    } catch (Throwable thrown) {
      Throwable e = Errors.unwrapped(thrown, null);
      if (e instanceof AttemptOver) run.check(); // it is no ending of the attempt
      if (e instanceof ActionFault) throw unfit(new PawlError("bad_method", e.getMessage()));
      return failed(Ending.of(own, thrown, policy, strayInterrupt() || e instanceof InterruptedException && (own.finishes || !run.interrupted)), policy);
    }
    Message end = acted().with("value", encode(value));
    return permit.has("quiet") ? orThrow(exchange.report(end)) : request(end);
  }

  /** Logs an exception with its own stack, which error trackers need. */
  private void log(Throwable e) {
    Log.error("the action \"" + name + "\" of " + run.actor() + " has thrown, in invocation " + run.message.text("inv"), e);
  }

  /** Clears and reports an interrupt that is not Pawl's. Those of a cancellation and a timeout end with the code of the action. */
  private boolean strayInterrupt() {
    return !run.over && Thread.interrupted();
  }

  /** Sends the request that begins an action. */
  private Message open(Message act) {
    try {
      return request(act);
    } catch (PawlError e) {
      throw e.code().equals("key_reused") ? Misuse.refused(e) : e;
    }
  }

  private Message acted() {
    return Message.of("acted").with("name", name);
  }

  /** Returns the report of a failed attempt. The code and the detail of a declared error describe all but its cause, and a workflow must notice if its class is gone. */
  private Message acted(Ending ending, Throwable e, Backoff policy) {
    var error = new Message().with(Errors.ending(Errors.inDoubt(e, false), null).<Message>get("error"));
    boolean needed = e instanceof PawlException f ? f.problem == null && (f.getCause() != null || run.isWorkflow() && hasOwnClass(f)) : run.isWorkflow() && !(e instanceof Retry);
    if (needed) error.with("thrown", Thrown.encode(e, run.type().of.getClassLoader()));
    boolean isKeyless = ending.isBug() && written != null && !ending.own().hasReadKey && !KeyParameter.isUsed(written);
    return acted().with("error", error).with("ending", ending.members().with("key_unread", isKeyless ? true : null).with("thrown", lastThrown(ending, policy)));
  }

  private static boolean hasOwnClass(PawlException f) {
    return f.getClass() != Failure.class;
  }

  /** Returns the cause that the code gets if this attempt spends the attempts, or null. A Failure is none, since it would pass for a declared error. */
  private Json lastThrown(Ending ending, Backoff policy) {
    if (!policy.members.has("attempts") || ending.error() instanceof PawlException) return null;
    return Thrown.encode(ending.own().timedOut ? new TimeoutException(ending.error().getMessage()) : ending.error(), run.type().of.getClassLoader());
  }

  private Message request(Message m) {
    return orThrow(exchange.request(m));
  }

  private Message orThrow(Message answer) {
    if (!(answer.get("error") instanceof Message problem)) return answer;
    Thrown.ofLastTry(problem).ifPresent(this::requireClasses);
    if (problem.has("unconfirmed")) throw new InDoubt(problem, run.type());
    // In old stored runs an error in doubt has its own class. It keeps that class where an earlier attempt has continued with it.
    if (problem.has("unknown") && !problem.has("pawl") && !answer.has("replays")) throw new InDoubt(problem, run.type());
    Throwable e = Sources.note(exception(problem), problem);
    if (problem.has("undeclared")) Errors.UNDECLARED.add(e instanceof CompletionException && e.getCause() != null ? e.getCause() : e);
    throw Unchecked.rethrow(FormerHandlers.checked(Errors.inDoubt(e, problem.has("unknown"))));
  }

  /** Returns the exception for a recorded error. */
  private Throwable exception(Message problem) {
    Exception plain = Errors.exception(problem, null);
    Thrown thrown = Thrown.of(problem).orElse(null);
    if (thrown == null) return Errors.forCode(plain, null);
    ClassLoader loader = run.type().of.getClassLoader();
    boolean foundByCode = !problem.text("code").isEmpty() && plain.getClass() != Failure.class;
    requireClasses(foundByCode ? thrown.cause() : thrown);
    if (!problem.text("code").isEmpty()) {
      thrown.restoreCause(plain, loader);
      return plain;
    }
    Throwable restored = thrown.restore(loader).orElse(null);
    if (restored != null) Sources.note(restored, problem); // the code may take it out of its wrapper
    if (restored != null && plain.getCause() != null) restored.addSuppressed(plain.getCause()); // the stack in the action
    if (!run.isWorkflow()) return restored == null ? plain : new Unexpected(problem, restored);
    if (restored != null && !problem.has("stack")) Errors.REJECTIONS.add(restored);
    return restored == null ? plain : declarable(restored);
  }

  /** Parks a run that lacks the class of a recorded exception or of one of its causes, since another handler might get it. The first may be null. */
  private void requireClasses(Thrown first) {
    if (!run.isWorkflow()) return;
    for (Thrown thrown = first; thrown != null; thrown = thrown.cause()) {
      if (thrown.restore(run.type().of.getClassLoader()).isPresent()) continue;
      String why = "the action \"" + name + "\" threw a " + thrown.javaClass() + ", and this release does not have that class: restore the class and resume the run";
      Waivers.parkUnlessWaived(run, StoredTexts.missingClass(thrown.javaClass()), why);
    }
  }

  /** Wraps a checked exception that the calling code cannot expect. That of an action with an input is in the signature of actOn. */
  private Throwable declarable(Throwable e) {
    boolean passes = input != null || e instanceof RuntimeException || e instanceof Error || e instanceof InterruptedException || run.method.declared(e) != null;
    return passes ? e : new CompletionException(e);
  }

  private String resultPath() {
    return "the result of the action \"" + name + "\"";
  }

  private Json encode(Object value) {
    try {
      return Sizes.checkedResult(name, result.write(resultPath(), value).orAbsent());
    } catch (RuntimeException e) {
      throw unfit(e);
    }
  }

  private <T> T decode(Json json, boolean recorded) {
    boolean replayed = recorded && run.replay != null;
    try {
      T value = result.read(resultPath(), json);
      if (replayed) {
        for (String member : Readings.lost(json, result, value, true)) {
          Waivers.parkUnlessWaived(run, StoredTexts.lostField(member), resultPath() + member + " is recorded, but its type lacks that field: restore the type and resume the run");
        }
      }
      return value;
    } catch (RuntimeException e) {
      throw replayed ? run.park(Mismatch.withoutValues(e.getMessage()) + ": restore the type and resume the run, or redo the run from this action") : unfit(e);
    }
  }

  /** Parks the invocation for an ActionFault, or for a result that cannot be converted, since the action has happened. */
  private RuntimeException unfit(RuntimeException e) {
    request(acted().with("happened", true).with(Errors.ending(e, null)));
    return e;
  }

  /** Reports the exception of an attempt. Returns the answer that permits the next attempt, or throws the error that the method gets. */
  private Message failed(Ending ending, Backoff policy) {
    Throwable e = ending.error();
    if (ending.isUnexplained()) {
      if (logged != e.getClass() && !run.over && !run.interrupted && !(run.link instanceof ExploringLink)) log(e);
      logged = e.getClass();
    }
    try {
      Message answer = request(acted(ending, e, policy));
      if (answer.has("key")) return answer;
      throw Unchecked.rethrow(Errors.inDoubt(declarable(e), answer.has("unknown")));
    } catch (Throwable forMethod) {
      if (!(e instanceof PawlException)) run.actionExceptions.put(forMethod, () -> log(e));
      throw Unchecked.rethrow(forMethod);
    }
  }

  /** Sends a request about an answer, which a method may make only inside an action. */
  static Reply requestAboutAnswer(Message m) {
    var c = Context.get();
    if (c.run() != null && c.action() == null) throw new PawlError("bad_method", "answer cannot be called directly in a method or a workflow, "
        + "because it takes effect at once, even if your code then fails: call it inside act, or use offer");
    return Context.request(m, c.run());
  }
}
