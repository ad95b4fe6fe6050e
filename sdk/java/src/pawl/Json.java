package pawl;

import java.util.Collection;
import java.util.Map;

/** The text of a JSON value, and its marks. Its tree consists of maps, lists, strings, numbers, booleans, null and {@link Marked}. */
record Json(String text, String marks) {
  static final Json NULL = new Json("null");
  static final int MAX_DEPTH = 200;

  Json(String text) {
    this(text, "");
  }

  static Json of(Object tree) {
    return of(tree, false);
  }

  static Json of(Object tree, boolean marksIntegers) {
    var out = new StringBuilder();
    boolean marked = write(out, tree, 0);
    return new Json(out.toString(), marked ? Marked.marksOf(tree, marksIntegers) : "");
  }

  Object tree() {
    Object tree = new JsonReader(text).value(0);
    return marks.isEmpty() ? tree : Marked.restore(tree, marks);
  }

  boolean hasParts() {
    return text.startsWith("{") || text.startsWith("[");
  }

  /** Returns null for JSON's null, so that a message leaves the field out. */
  Json orAbsent() {
    return equals(NULL) ? null : this;
  }

  /** Reports whether the tree has marks. */
  static boolean write(StringBuilder out, Object tree, int depth) {
    boolean marked = tree instanceof Marked;
    tree = Marked.plainOf(tree);
    if (depth > MAX_DEPTH) throw Mismatch.tooDeep();
    if (tree instanceof String s) quote(out, s);
    else if (tree instanceof Json json) out.append(json.text);
    else if (tree instanceof Message message) write(out, message.members(), depth);
    else if (tree instanceof Map<?, ?> map) {
      int start = out.append('{').length();
      for (var member : map.entrySet()) {
        if (out.length() > start) out.append(',');
        quote(out, (String) member.getKey());
        marked |= write(out.append(':'), member.getValue(), depth + 1);
      }
      out.append('}');
    } else if (tree instanceof Collection<?> list) {
      int start = out.append('[').length();
      for (var item : list) marked |= write(out.length() > start ? out.append(',') : out, item, depth + 1);
      out.append(']');
    } else out.append(tree);
    return marked;
  }

  private static void quote(StringBuilder out, String s) {
    out.append('"');
    int from = 0;
    for (int i = 0; i < s.length(); i++) {
      char c = s.charAt(i);
      if (c >= ' ' && c != '"' && c != '\\' && !Character.isSurrogate(c)) continue;
      if (Character.isSupplementaryCodePoint(s.codePointAt(i))) {
        i++;
        continue;
      }
      int escape = JsonReader.ESCAPED.indexOf(c);
      out.append(s, from, i).append('\\').append(escape < 0 ? "u%04x".formatted((int) c) : JsonReader.ESCAPES.charAt(escape));
      from = i + 1;
    }
    (from == 0 ? out.append(s) : out.append(s, from, s.length())).append('"');
  }
}
