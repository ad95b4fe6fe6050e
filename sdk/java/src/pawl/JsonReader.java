package pawl;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Parses JSON. An integer becomes a Long if it fits, -0.0 a Double, and any other number a BigDecimal. It throws only Mismatch. */
final class JsonReader {
  static final String ESCAPES = "\"\\/bfnrt", ESCAPED = "\"\\/\b\f\n\r\t";
  static final int MAX_DIGITS = 1000; // the time to parse a number grows with their square

  private final String text;
  private int at;

  JsonReader(String text) {
    this.text = text;
  }

  Object value(int depth) {
    if (depth > Json.MAX_DEPTH) throw Mismatch.tooDeep();
    return switch (peek()) {
      case '{' -> object(name -> value(depth + 1));
      case '[' -> list(() -> value(depth + 1));
      case '"' -> string();
      default -> literal();
    };
  }

  /** Reads an object. The function gets the name of each field, and reads its value. */
  <T> Map<String, T> object(Function<String, T> member) {
    var members = new LinkedHashMap<String, T>();
    expect('{');
    if (take('}')) return members;
    do {
      String name = string();
      expect(':');
      members.put(name, member.apply(name));
    } while (take(','));
    expect('}');
    return members;
  }

  <T> List<T> list(Supplier<T> item) {
    var items = new ArrayList<T>();
    expect('[');
    if (take(']')) return items;
    do items.add(item.get());
    while (take(','));
    expect(']');
    return items;
  }

  /** Returns the text of the next value, which may have any depth and any numbers. */
  Json raw() {
    peek();
    int from = at, depth = 0;
    do {
      switch (next()) {
        case '{', '[' -> depth++;
        case '}', ']' -> depth--;
        case '"' -> {
          for (char c; (c = next()) != '"'; ) if (c == '\\') at++;
        }
        default -> skipWord();
      }
    } while (depth > 0);
    return new Json(text.substring(from, at));
  }

  private String string() {
    expect('"');
    StringBuilder unescaped = null;
    int from = at;
    for (char c; (c = next()) != '"'; ) {
      if (c != '\\') continue;
      if (unescaped == null) unescaped = new StringBuilder();
      unescaped.append(text, from, at - 1).append(escape());
      from = at;
    }
    return unescaped == null ? text.substring(from, at - 1) : unescaped.append(text, from, at - 1).toString();
  }

  private char escape() {
    char kind = next();
    if (ESCAPES.indexOf(kind) >= 0) return ESCAPED.charAt(ESCAPES.indexOf(kind));
    int code = 0;
    for (int i = 0; i < 4; i++) code = code << 4 | Character.digit(next(), 16);
    if (kind != 'u' || code < 0) throw malformed();
    return (char) code;
  }

  private Object literal() {
    int from = at;
    skipWord();
    String word = text.substring(from, at);
    if (word.equals("null")) return null;
    if (word.equals("true") || word.equals("false")) return word.equals("true");
    try {
      if (word.length() > MAX_DIGITS) throw new NumberFormatException();
      var number = new BigDecimal(word);
      if (number.signum() == 0 && word.charAt(0) == '-' && word.length() > 2) return -0.0;
      if (number.scale() == 0 && word.indexOf('.') >= 0) return number.setScale(1); // 1.2345678E7 is a Double's text
      boolean fits = number.scale() == 0 && (word.length() < 19 || number.unscaledValue().bitLength() < 64);
      return fits ? (Object) number.longValue() : number;
    } catch (NumberFormatException e) {
      throw Mismatch.of(word, "a number that Java can hold");
    }
  }

  private void skipWord() {
    while (at < text.length() && text.charAt(at) > ' ' && ",\"[]{}".indexOf(text.charAt(at)) < 0) at++;
  }

  private char next() {
    if (at >= text.length()) throw malformed();
    return text.charAt(at++);
  }

  private char peek() {
    while (next() <= ' ') continue;
    return text.charAt(--at);
  }

  private boolean take(char c) {
    return peek() == c && next() == c;
  }

  private void expect(char c) {
    if (!take(c)) throw malformed();
  }

  private Mismatch malformed() {
    return new Mismatch(" is not JSON, at character " + at);
  }
}
