package pawl;

import java.util.regex.Pattern;

/** A value or a type that is not data of the expected kind. Each level of a value puts its name before the message. */
@SuppressWarnings("serial")
final class Mismatch extends RuntimeException {
  /** Matches the value in a message of this class, and all from the first quote or unquoted value of a decoder. Its group is the name of an action. */
  private static final Pattern VALUE = Pattern.compile("(\\baction \"[^\"]*\")|(?<= is )(?!not a valid ).*(?=, not )|(?<=\\[)\"[^\"]*\"|(?<!\\w)[\"'].*"
      + "|(?<= is not a valid (?:UUID|URI|Zone\\w{1,10}|Currency|Locale): ).*", Pattern.DOTALL);

  Mismatch(String message) {
    super(message, null, false, false);
  }

  static Mismatch of(Object value, String expected) {
    return new Mismatch(" is %.60s, not %s".formatted(value instanceof String ? "\"" + value + "\"" : value, expected));
  }

  /** Removes the values from a message. If a recorded value does not fit, that message reaches logs, notices and checks. */
  static String withoutValues(String message) {
    return VALUE.matcher(String.valueOf(message)).replaceAll(found -> found.group(1) == null ? "..." : "$1");
  }

  static Mismatch tooDeep() {
    return new Mismatch(" has more than " + Json.MAX_DEPTH + " levels, or contains itself");
  }

  static <T> T expect(Class<T> kind, Object value) {
    if (!kind.isInstance(value)) throw of(value, "of the type " + kind.getSimpleName());
    return kind.cast(value);
  }

  Mismatch in(String name) {
    return new Mismatch(name + getMessage());
  }

  PawlError at(String path) {
    return new PawlError("bad_payload", path + getMessage());
  }
}
