package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** A message of the protocol, or an object in one. */
record Message(Map<String, Object> members) {
  Message() {
    this(new LinkedHashMap<>());
  }

  static Message of(String op) {
    return new Message().with("op", op);
  }

  /** Leaves the values of applications as text, so that a bad one fails its own run and not the connection. */
  static Message parse(String line) {
    return Marked.restored(read(new JsonReader(line), true));
  }

  private static Message read(JsonReader in, boolean outer) {
    return new Message(in.object(name -> switch (name) {
      case "input", "value", "progress", "detail", "thrown", "last_thrown" -> in.raw();
      case "answers", "ahead" -> in.list(() -> Marked.restored(read(in, true)));
      case "state" -> in.object(field -> in.raw());
      case "error" -> outer ? read(in, false) : in.raw();
      default -> in.value(0);
    }));
  }

  /** Adds a field, unless the value is null. */
  Message with(String name, Object value) {
    if (value instanceof Duration d) value = Scalars.seconds(d);
    else if (value instanceof Instant t) value = moment(t);
    if (value != null) members.put(name, value);
    return this;
  }

  Message with(Message more) {
    members.putAll(more.members);
    return this;
  }

  private static String moment(Instant t) {
    String text = t.toString();
    if (!Character.isDigit(text.charAt(0))) throw Mismatch.of(t, "in the years 0 to 9999").at("the time");
    return text;
  }

  boolean has(String name) {
    return members.containsKey(name);
  }

  @SuppressWarnings("unchecked")
  <T> T get(String name) {
    return (T) members.get(name);
  }

  String text(String name) {
    return (String) members.getOrDefault(name, "");
  }

  long number(String name) {
    return (Long) members.getOrDefault(name, 0L);
  }

  /** Returns a field in seconds, or null. */
  Duration duration(String name) {
    return members.get(name) instanceof Number seconds ? Duration.ofNanos((long) (seconds.doubleValue() * 1e9)) : null;
  }

  byte[] line() {
    Sizes.checkValues(this);
    var out = new StringBuilder(160);
    var marks = Marked.marksOf(this);
    Json.write(out, marks.isEmpty() ? this : new Message().with(this).with("marks", marks), 0);
    byte[] line = out.append('\n').toString().getBytes(UTF_8);
    Sizes.checkLine(line.length);
    return line;
  }
}
