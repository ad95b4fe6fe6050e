package pawl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The fields of a recorded value that its type lacks, such as those of a newer release that was rolled back. A write of the
 * value keeps them. Three forms of a value take part: the recorded one; the known one, which is the recorded one after it was
 * decoded and encoded; and the next one.
 */
final class UnknownMembers {
  private UnknownMembers() {}

  /** Passes on the path of each field of a recorded tree that the known one lacks. */
  static void find(String path, Object recorded, Object known, Consumer<String> found) {
    if (recorded instanceof Map<?, ?> before && known instanceof Map<?, ?> after) {
      before.forEach((name, member) -> {
        if (after.containsKey(name)) find(path + "." + name, member, after.get(name), found);
        else found.accept(path + "." + name);
      });
    } else if (recorded instanceof List<?> before && known instanceof List<?> after) {
      for (int i = 0; i < Math.min(before.size(), after.size()); i++) find(path + "[" + i + "]", before.get(i), after.get(i), found);
    }
  }

  /** Logs the unknown fields of a field's value, once for each name, and reports whether writes have to keep any. */
  static boolean noted(String field, String id, Codec codec, Json recorded, Json known) {
    if (recorded == null || recorded.equals(known)) return false;
    var paths = new ArrayList<String>();
    find(field, codec.asDeclared(recorded).tree(), known.tree(), paths::add);
    if (paths.isEmpty() || Check.changedOnPurpose().contains(field)) return false;
    for (String path : paths) {
      Misuse.logOnce(field + path.substring(path.lastIndexOf('.')),
          path + " is recorded for the actor \"" + id + "\", but its type lacks that field. Writes keep it, unless PAWL_CHECK_IGNORE names " + field);
    }
    return true;
  }

  /** Returns the next value with the unknown fields. It throws bad_state, which parks the invocation, if their place is unknown. */
  static Json keep(String field, Codec codec, Json recorded, Json next) {
    Json kept = Json.of(merge(field, codec.asDeclared(recorded).tree(), codec.recode(field, recorded).tree(), next.tree()), true);
    boolean ignored = codec.recode(field, kept).equals(codec.recode(field, next)); // not if Jackson reads a field as an alias
    return ignored ? kept : next;
  }

  private static Object merge(String field, Object recorded, Object known, Object next) {
    if (recorded instanceof Map<?, ?> all && known instanceof Map<?, ?> some && next instanceof Map<?, ?> now) {
      var merged = new LinkedHashMap<Object, Object>();
      now.forEach((name, member) -> merged.put(name, merge(field, all.get(name), some.get(name), member)));
      all.forEach((name, member) -> {
        if (!some.containsKey(name) && !now.containsKey(name)) merged.put(name, member);
      });
      return merged;
    }
    if (recorded instanceof List<?> all && known instanceof List<?> some && next instanceof List<?> now && all.size() == some.size()) {
      return mergeElements(field, all, some, now);
    }
    return next;
  }

  /** An element is recognized if it is unchanged, or if it is the only changed one between unchanged ones. */
  private static List<Object> mergeElements(String field, List<?> recorded, List<?> known, List<?> next) {
    var unmatched = new HashMap<Object, Deque<Integer>>();
    for (int i = 0; i < known.size(); i++) unmatched.computeIfAbsent(known.get(i), element -> new ArrayDeque<>()).add(i);
    var merged = new ArrayList<Object>(next);
    var stays = new boolean[known.size()];
    var added = new HashMap<Integer, List<Integer>>(); // new or changed elements, by the index in known behind the last unchanged one
    for (int j = 0, gap = 0; j < next.size(); j++) {
      Integer same = unmatched.getOrDefault(next.get(j), new ArrayDeque<>()).poll();
      if (same == null) {
        added.computeIfAbsent(gap, from -> new ArrayList<>()).add(j);
        continue;
      }
      merged.set(j, recorded.get(same));
      stays[same] = true;
      gap = same + 1;
    }
    added.forEach((from, changed) -> {
      int to = from;
      while (to < stays.length && !stays[to]) to++;
      if (to - from == 1 && changed.size() == 1) {
        merged.set(changed.get(0), merge(field, recorded.get(from), known.get(from), next.get(changed.get(0))));
        return;
      }
      find("", recorded.subList(from, to), known.subList(from, to), member -> {
        throw new PawlError("bad_state", field + " has the recorded field " + member.substring(member.lastIndexOf('.') + 1) + ", which its type lacks, and several "
            + "neighboring elements of a list have changed: restore the field, or set PAWL_CHECK_IGNORE=" + field + " to drop the field");
      });
    });
    return merged;
  }
}
