package pawl;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the code of actions. */
final class Actions {
  private static final Backoff DEFAULT = new Backoff();

  private Actions() {}

  static <T> T perform(String name, Codec result, Pawl.Action<T> code, Target<?, ?> undo, ActOption option, ActOption... more) {
    Run run = Context.running("act");
    String path = "the result of the action \"" + name + "\"";
    var inside = new Context(run, Context.get().labels(), Objects.requireNonNull(name));
    var begin = Message.of("act").with("name", name).with("undo", undo == null ? null : undo.members);
    List<ActOption> options = Stream.concat(Stream.ofNullable(option), Stream.of(more)).toList();
    List<Backoff> policies = options.stream().filter(Backoff.class::isInstance).map(Backoff.class::cast).toList();
    if (policies.size() > 1) throw new PawlError("bad_method", "the action \"" + name + "\" can have one Backoff");
    Backoff policy = policies.isEmpty() ? DEFAULT : policies.get(0);
    List<Limit> limits = options.stream().filter(Limit.class::isInstance).map(Limit.class::cast).toList();
    if (policy != DEFAULT || limits.size() > 1 || limits.stream().anyMatch(Limit::isWeighted)) Context.need("retries");
    if (policy != DEFAULT) begin.with("backoff", policy.members);
    if (!limits.isEmpty()) begin.with("under", limits.get(0).members);
    if (limits.size() > 1) begin.with("also", limits.stream().skip(1).map(l -> l.members).toList());
    Message reply = open(begin);
    while (reply.has("key")) {
      String key = reply.text("key");
      var ofTry = inside.inTurn(reply.number("turn"));
      var end = Message.of("acted").with("name", name);
      T value = null;
      try {
        Callable<T> oneTry = () -> ofTry.within(() -> Hooks.around(Hook.Kind.ACTION, run.message.get("to"), name, () -> run.interruptible(() -> policy.timed(run, () -> code.run(key)))));
        value = run.isWorkflow() ? run.withoutTurn(oneTry) : run.instance.guard.watch(run, name, oneTry); // the actions of branches overlap
        if (strayInterrupt(run)) throw new InterruptedException("the thread was interrupted, so the result may be incomplete");
      } catch (Throwable thrown) {
        Throwable e = Errors.unwrapped(thrown, null);
        if (strayInterrupt(run) || e instanceof InterruptedException && !run.interrupted) end.with(Errors.again(e));
        else if (e instanceof Retry || policy.selects(thrown)) end.with(Errors.ending(e, null)).with("retry", true);
        else if (Network.caused(e)) end.with(Errors.again(e));
        else throw failed(run, end, e);
      }
      T returned = value;
      if (!end.has("error")) end.with("value", convert(name, () -> result.write(path, returned).orAbsent()));
      reply = reply.has("quiet") && !end.has("error") ? run.report(end) : Context.request(end).await();
    }
    Message last = reply;
    return convert(name, () -> result.read(path, last.get("value")));
  }

  /** Clears and reports an interrupt that is not Pawl's. Those of a cancel and a time-out end with the code of the action. */
  private static boolean strayInterrupt(Run run) {
    return !run.over && Thread.interrupted();
  }

  /** Sends the request that begins an action. */
  private static Message open(Message act) {
    try {
      return Context.request(act).await();
    } catch (PawlError e) {
      throw e.code().equals("key_reused") ? Misuse.refused(e) : e;
    }
  }

  /** Encodes or decodes the result of an action. An error parks the invocation, since the action has happened. */
  private static <T> T convert(String name, Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (RuntimeException e) {
      Context.request(Message.of("acted").with("name", name).with("happened", true).with(Errors.ending(e, null))).await();
      throw e;
    }
  }

  /** Reports the exception of an action, and throws it in the form that the method gets. For a workflow, the reply throws the recorded error. */
  private static RuntimeException failed(Run run, Message end, Throwable e) {
    if (e instanceof Failure f && f.problem == null && f.getClass() != Failure.class && run.type().failure(f.code()) != f.getClass()) {
      e = new PawlError("bad_method", "a later attempt would not find the class of the refusal " + f + ": add it to the throws of " + run);
    }
    boolean unknown = Context.request(end.with(Errors.ending(Errors.inDoubt(e, false), null))).await().has("unknown");
    boolean passes = e instanceof RuntimeException || e instanceof Error || e instanceof InterruptedException || run.method.declared(e) != null;
    throw Unchecked.rethrow(Errors.inDoubt(passes ? e : new CompletionException(e), unknown));
  }

  /** Sends a request about an answer, which a method may make only inside an action. */
  static Reply request(Message m) {
    var c = Context.get();
    if (c.run() != null && c.action() == null) throw new PawlError("bad_method", "an answer counts at once, whatever becomes of the method: give it inside act");
    return Context.request(m, c.run());
  }
}
