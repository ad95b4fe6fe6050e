package pawl;

/** The bounds of values and of lines. */
final class Sizes {
  private static final int VALUE_LIMIT = 256 << 20;
  private static final int LINE_LIMIT = 1000 << 20; // a string has at most 2^30 characters

  private Sizes() {}

  /** Refuses a message whose values the engine would refuse, before they are copied into a line. */
  static void checkValues(Message m) {
    long characters = length(m.get("input")) + length(m.get("value"));
    if (m.get("tail") instanceof Message tail) characters += length(tail.get("input"));
    if (m.get("undo") instanceof Message undo) characters += length(undo.get("input"));
    Message set = m.get("set") instanceof Message fields ? fields : null;
    if (set != null) for (Object field : set.members().values()) characters += length(field);
    if (characters <= VALUE_LIMIT / 3) return;
    if (!m.text("op").equals("act")) checkValue("the argument", m.get("input")); // the engine does not record the input of an action
    checkValue(nameOfValue(m), m.get("value"));
    if (set != null) set.members().forEach((name, field) -> checkValue("state \"" + name + "\"", field));
    checkLine(characters);
  }

  static void checkLine(long size) {
    check("the message, with all of its values,", size, LINE_LIMIT);
  }

  /** Refuses the result of an action. It may be null. */
  static Json checkedResult(String action, Json result) {
    if (length(result) > VALUE_LIMIT / 3) checkValue("the result of the action " + action, result);
    return result;
  }

  private static long length(Object value) {
    return value instanceof Json json ? json.text().length() : 0;
  }

  private static void checkValue(String what, Object value) {
    if (!(value instanceof Json(String text, _))) return;
    long size = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80) size += c < 0x800 || Character.isSurrogate(c) ? 1 : 2; // in UTF-8
    }
    check(what, size, VALUE_LIMIT);
  }

  private static void check(String what, long size, int limit) {
    if (size <= limit) return;
    throw new PawlError("too_large", what + " has " + size + " bytes, the limit is " + limit + ": keep the data in a file or an object store and pass its name");
  }

  /** Returns the engine's words. */
  private static String nameOfValue(Message m) {
    return switch (m.text("op")) {
      case "end" -> "the result";
      case "put" -> "entry \"" + m.text("key") + "\" of " + m.text("map");
      case "offer" -> "the offer";
      default -> "the value";
    };
  }
}
