package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A value as the engine records it. Its marks follow as white space, a space for each bit 0 and a tab for each 1, so other readers see plain JSON. */
final class Recorded {
  private static final String MARKS_BEGIN = "\t \t\t  \t\t";

  private Recorded() {}

  static String text(Json value) {
    if (value.marks().isEmpty()) return value.text();
    var out = new StringBuilder(value.text()).append(MARKS_BEGIN);
    for (byte b : value.marks().getBytes(UTF_8)) {
      for (int bit = 7; bit >= 0; bit--) out.append((b >> bit & 1) == 0 ? ' ' : '\t');
    }
    return out.toString();
  }

  static Json parse(String text) {
    String json = text.stripTrailing();
    int begin = json.length() + MARKS_BEGIN.length();
    var marks = new byte[Math.max(text.length() - begin, 0) / 8];
    for (int i = 0; i < marks.length * 8; i++) {
      if (text.charAt(begin + i) == '\t') marks[i / 8] |= (byte) (0x80 >> i % 8);
    }
    return new Json(json, new String(marks, UTF_8));
  }
}
