package pawl;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A string or a number in a tree of JSON, with a note that restores what JSON lacks: I for an Integer and G for a
 * BigInteger in the place of an Object, or t with the offset and the zone of a time. The notes of a value travel beside it
 * as its marks: see the protocol.
 */
record Marked(Object plain, String note) {
  private static final Pattern MARK = Pattern.compile("(\\d{1,9})([^,]+)");

  static Object plainOf(Object tree) {
    return tree instanceof Marked m ? m.plain : tree;
  }

  /** Returns the marks of a tree, with or without those of integers. */
  static String marksOf(Object tree, boolean integers) {
    var out = new StringBuilder();
    collect(tree, integers, out, 0);
    return out.toString();
  }

  /** Skipped is the distance of the tree from the last mark. The result is that of the value or name behind the tree. */
  private static int collect(Object tree, boolean integers, StringBuilder out, int skipped) {
    if (tree instanceof Marked m && (integers || m.note.startsWith("t"))) {
      out.append(out.isEmpty() ? "" : ",").append(skipped).append(m.note);
      return 1;
    }
    skipped++;
    if (tree instanceof Map<?, ?> map) for (var member : map.values()) skipped = collect(member, integers, out, skipped + 1);
    if (tree instanceof Collection<?> items) for (var item : items) skipped = collect(item, integers, out, skipped);
    return skipped;
  }

  /** Puts the notes into a tree that has just been parsed. It leaves out those of other languages. */
  static Object restore(Object tree, String marks) {
    var notes = new HashMap<Integer, String>();
    int place = 0;
    for (var mark = MARK.matcher(marks); mark.find(); ) {
      place += Integer.parseInt(mark.group(1));
      if ("IGt".indexOf(mark.group(2).charAt(0)) >= 0) notes.put(place, mark.group(2));
    }
    return notes.isEmpty() ? tree : restore(tree, notes, new int[1]);
  }

  @SuppressWarnings("unchecked")
  private static Object restore(Object tree, Map<Integer, String> notes, int[] place) {
    String note = notes.get(place[0]++);
    if (tree instanceof List<?> items) ((List<Object>) items).replaceAll(item -> restore(item, notes, place));
    else if (tree instanceof Map<?, ?> map) {
      ((Map<String, Object>) map).replaceAll((name, member) -> {
        place[0]++;
        return restore(member, notes, place);
      });
    } else if (note != null && tree != null) return new Marked(tree, note);
    return tree;
  }

  /** Moves the marks of a message of the engine into its values. */
  static Message restored(Message m) {
    if (!(m.get("marks") instanceof Map<?, ?> all)) return m;
    all.forEach((place, marks) -> {
      String name = (String) place;
      Map<String, Object> holder = name.startsWith(".") ? m.get("state") : m.members();
      holder.computeIfPresent(name.startsWith(".") ? name.substring(1) : name, (n, json) -> new Json(((Json) json).text(), (String) marks));
    });
    return m;
  }

  /** Returns the marks of the values of a message of the application, by their places. */
  static Map<String, String> marksOf(Message m) {
    var all = new HashMap<String, String>(0);
    add(all, "input", m.get("input"));
    add(all, "value", m.get("value"));
    if (m.get("tail") instanceof Message tail) add(all, "tail", tail.get("input"));
    if (m.get("undo") instanceof Message undo) add(all, "undo", undo.get("input"));
    if (m.get("set") instanceof Message set) set.members().forEach((name, value) -> add(all, "." + name, value));
    return all;
  }

  private static void add(Map<String, String> all, String place, Object value) {
    if (value instanceof Json json && !json.marks().isEmpty()) all.put(place, json.marks());
  }
}
