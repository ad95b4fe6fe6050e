package pawl;

import java.lang.invoke.MethodType;

/** The results of new steps in a dry pass, in which the engine finds out without effects whether the code is compatible with a run. */
final class Placeholders {
  private Placeholders() {}

  /** Returns the result for an answer with guess: zero or null in the first pass, and another value in the second. */
  static <T> T of(Run run, Message answer, Codec codec) {
    Class<?> plain = MethodType.methodType(codec.type).unwrap().returnType();
    if (!answer.has("other") || plain == void.class || Context.get().cleansUp()) return codec.guess();
    String other = plain == boolean.class ? "true" : plain == String.class ? "\"placeholder\"" : plain.isPrimitive() && plain != char.class ? "1" : null;
    if (other == null) throw run.endPass();
    run.report(Message.of("uses_placeholder").with("used", true));
    return codec.read("the placeholder", new Json(other, ""));
  }
}
