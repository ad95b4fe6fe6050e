package pawl;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Runs the code of actions. */
final class Actions {
  private Actions() {}

  static <T> T perform(String name, Codec result, Pawl.Action<T> code, Target<?, ?> undo, Limit limit) {
    Run run = Context.running("act");
    String path = "the result of the action \"" + name + "\"";
    var inside = new Context(run, Context.get().labels(), Objects.requireNonNull(name));
    var begin = Message.of("act").with("name", name).with("undo", undo == null ? null : undo.members).with("under", limit == null ? null : limit.members);
    Message reply = Context.request(begin).await();
    while (reply.has("key")) {
      String key = reply.text("key");
      var end = Message.of("acted").with("name", name);
      try {
        T value = run.instance.guard.watch(run, name, () -> inside.within(() -> Hooks.around(Hook.Kind.ACTION, run.message.get("to"), name, () -> code.run(key))));
        end.with("value", result.write(path, value).orAbsent());
      } catch (Throwable e) {
        if (!(e instanceof Retry) && !Network.caused(e)) throw failed(run, end, e);
        end.with(e instanceof Retry ? Errors.ending(e, null) : Errors.again(e));
      }
      reply = Context.request(end).await();
    }
    return result.read(path, reply.get("value"));
  }

  /** Reports the exception of an action, and throws it in the form that the method gets. */
  private static RuntimeException failed(Run run, Message end, Throwable e) {
    if (e instanceof Failure f && f.problem == null && f.getClass() != Failure.class && run.type().failure(f.code()) != f.getClass()) {
      e = new PawlError("bad_method", "a later attempt would not find the class of the refusal " + f + ": add it to the throws of " + run);
    }
    Context.request(end.with(Errors.ending(e, null))).await();
    boolean passes = e instanceof RuntimeException || e instanceof Error || e instanceof InterruptedException || run.method.declared(e) != null;
    throw Unchecked.rethrow(passes ? e : new CompletionException(e));
  }

  /** Sends a request about an answer, which a method may make only inside an action. */
  static Reply request(Message m) {
    var c = Context.get();
    if (c.run() != null && c.action() == null) throw new PawlError("bad_method", "an answer counts at once, whatever becomes of the method: give it inside act");
    return Context.request(m, c.run());
  }
}
