package pawl;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A public method of an actor. The input is null without a parameter.
 * The wrapper is Answer, Result or List for a method that continues after a wait, else null.
 * The errors are those of its throws, by code.
 */
record ActorMethod(ActorType owner, Method reflected, Codec input, Class<?> wrapper, Codec result, Map<String, Class<?>> errors) {
  static ActorMethod of(ActorType owner, Method m) {
    String name = owner.name + "." + m.getName();
    if (m.getParameterCount() > 1 && !owner.isUndoFunction) throw new PawlError("bad_method", name + " has several parameters, but a public method of an actor or a workflow can have only one: "
        + "take a record with all the values. If the method is only a helper, remove public");
    m.setAccessible(true);
    Shape shape = Shape.of(owner.of), parameter = m.getParameterCount() == 0 ? null : shape.resolve(m.getGenericParameterTypes()[0]);
    Class<?> raw = parameter == null ? null : parameter.raw();
    boolean many = raw == List.class && parameter.argument(0).raw() == Result.class;
    Class<?> wrapper = many || raw == Answer.class || raw == Result.class ? raw : null;
    if (wrapper != null) parameter = (many ? parameter.argument(0) : parameter).argument(0);
    var errors = new HashMap<String, Class<?>>();
    Stream.of(m.getExceptionTypes()).filter(c -> !Shape.ofJdk(c) && Exception.class.isAssignableFrom(c) && c != Failure.class && c != PawlException.class)
        .flatMap(Structs::family).forEach(c -> errors.put(Shape.nameOf(c), c));
    for (var c : errors.values()) {
      if (Modifier.isAbstract(c.getModifiers()) && !c.isSealed()) {
        throw new PawlError("bad_method", name + " throws the abstract " + c.getName() + ", and a caller cannot find the subclasses of that class: "
            + "make the class sealed");
      }
    }
    Codec input = parameter == null ? null : Codec.of(parameter, "the input of " + name);
    if (wrapper != null) AnswerDecoders.register(parameter); // for the waits that an earlier process opened
    return new ActorMethod(owner, m, input, wrapper, Codec.of(shape.resolve(m.getGenericReturnType()), "the result of " + name), errors);
  }

  /** Returns the name under which the engine knows the method. */
  String name() {
    return owner.isWorkflow ? Workflow.METHOD : owner.isUndoFunction ? UndoFunction.METHOD : reflected.getName();
  }

  Object invoke(Actor actor, Message run) {
    if (actor instanceof UndoFunction<?, ?> function) {
      function.invoke(this, run);
      return null;
    }
    return Unchecked.call(() -> input == null ? reflected.invoke(actor) : reflected.invoke(actor, argument(run)));
  }

  private Object argument(Message run) {
    if (run.has("answers") != (wrapper == List.class)) throw new PawlError("bad_payload", name() + " must take a List<Result<...>> if, and only if, it continues after a wait for many");
    if (wrapper == List.class) return run.<List<Message>>get("answers").stream().map(one -> result(one, "value")).toList();
    if (wrapper == Result.class) return result(run, "input");
    if (run.has("error")) {
      var error = (PawlException) Errors.exception(run.get("error"), null);
      if (wrapper == null) throw error;
      return new Answer<>(null, error);
    }
    Object value = input.read("input", run.get("input"));
    if (owner.isWorkflow) checkInput(run, value);
    else if (run.has("from_newer") || run.has("key")) Readings.requireWhole(owner.name + "." + name(), "input", Readings.lost(run.get("input"), input, value, true));
    return wrapper == Answer.class ? new Answer<>(value, null) : value;
  }

  private void checkInput(Message first, Object value) {
    Json recorded = first.get("input");
    if (value == null || recorded == null || !recorded.hasParts()) return;
    Run run = Context.get().run();
    Json known = input.writeUncompared("input", value);
    List<String> lost = first.has("from_newer") ? LostMembers.find(recorded, known, true) : List.of();
    if (!lost.isEmpty()) {
      throw run.park("a newer release started the run with input" + lost.get(0) + ", and this release's input type lacks that field: "
          + "deploy that release, or resume the run with --accept recorded to continue without the field");
    }
    Readings.report(run, null, recorded, known);
  }

  /** Decodes one of many answers. One that does not fit must not hide the others. */
  private Result<Object> result(Message one, String member) {
    if (one.has("error")) return new Result<>(one.text("name"), null, (PawlException) Errors.exception(one.get("error"), null));
    try {
      return new Result<>(one.text("name"), input.read("the answer", one.get(member)), null);
    } catch (PawlError e) {
      return new Result<>(one.text("name"), null, e);
    }
  }

  /** Returns the nearest class of an exception that the method declares, or null. */
  Class<?> declared(Throwable e) {
    Class<?> c = e.getClass();
    while (c != null && !errors.containsValue(c)) c = c.getSuperclass();
    return c;
  }

  /** Returns the class of a code, or null. */
  Class<?> error(String code) {
    return errors.containsKey(code) ? errors.get(code) : owner.failure(code);
  }
}
