package pawl;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The types of answers that this process knows. A constructor may refuse a value that fits its schema, so the engine lets a
 * host decode an answer before that counts. A rejected event then leaves the wait open.
 */
final class AnswerDecoders {
  private static final Map<String, Codec> BY_NAME = new ConcurrentHashMap<>();

  private AnswerDecoders() {}

  /** Notes a type, and returns its name, which is the same in every process. */
  static String register(Shape shape) {
    String name = shape.toString();
    BY_NAME.computeIfAbsent(name, n -> Codec.of(shape, "the answer"));
    return name;
  }

  /** Returns the reply to a message decode. It runs code of the application. */
  static Message verdict(Message decode) {
    var verdict = Message.of("decoded").with("run", decode.number("run"));
    Codec codec = BY_NAME.get(decode.text("name"));
    if (codec == null) return verdict.with("unknown", true);
    try {
      codec.read("the answer", decode.get("value"));
      return verdict;
    } catch (PawlError e) {
      return verdict.with("error", e.problem);
    }
  }
}
