package pawl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the data that a recorded result loses when a release decodes it with a changed type. */
final class LostMembers {
  private LostMembers() {}

  /**
   * Returns the paths of the recorded fields that are not empty, and that the known form lacks. The known form is the recorded one,
   * decoded and encoded. Unless strict, a loss counts only beside a new field, as after a rename.
   */
  static List<String> find(Json recorded, Json known, boolean strict) {
    return recorded.equals(known) ? List.of() : find(Stream.ofNullable(recorded.tree()).toList(), Stream.ofNullable(known.tree()).toList(), strict);
  }

  private static List<String> find(List<Object> recorded, List<Object> known, boolean strict) {
    Map<Object, List<Object>> before = members(recorded), after = members(known);
    var added = after.keySet().stream().filter(name -> !before.containsKey(name)).map(after::get).toList();
    var lost = new ArrayList<String>();
    for (var member : before.entrySet()) {
      String path = "." + member.getKey();
      List<Object> values = member.getValue();
      if (after.containsKey(member.getKey())) {
        find(values, after.get(member.getKey()), strict).forEach(inner -> lost.add(path + inner));
      } else if ((strict || !added.isEmpty()) && !values.stream().allMatch(LostMembers::isEmpty)) {
        if (!added.contains(values)) lost.add(path); // otherwise Jackson has read it as an alias
      }
    }
    return lost;
  }

  /** Reports whether the known form has a field that the recorded one lacks. */
  static boolean lacksMember(Json recorded, Json known) {
    return !recorded.equals(known) && lacksMember(Stream.ofNullable(recorded.tree()).toList(), Stream.ofNullable(known.tree()).toList());
  }

  private static boolean lacksMember(List<Object> recorded, List<Object> known) {
    Map<Object, List<Object>> before = members(recorded);
    return members(known).entrySet().stream().anyMatch(member -> !before.containsKey(member.getKey()) || lacksMember(before.get(member.getKey()), member.getValue()));
  }

  /** Returns the paths of the absent fields, and those at which decoding has made up a 0 or a false. */
  static List<String> gaps(Json given, Json known) {
    return gaps(Stream.ofNullable(given.tree()).toList(), Stream.ofNullable(known.tree()).toList());
  }

  private static List<String> gaps(List<Object> given, List<Object> known) {
    Map<Object, List<Object>> before = members(given);
    var paths = new ArrayList<String>();
    members(known).forEach((name, values) -> {
      List<Object> stated = before.getOrDefault(name, List.of());
      boolean madeUp = countPresent(stated) < countPresent(values) && values.stream().anyMatch(LostMembers::isZero);
      if (madeUp || stated.size() < values.size()) paths.add(name.toString());
      else gaps(stated, values).forEach(inner -> paths.add(name + "." + inner));
    });
    return paths;
  }

  private static long countPresent(List<Object> trees) {
    return trees.stream().filter(Objects::nonNull).count();
  }

  private static boolean isZero(Object tree) {
    return (tree instanceof Number || tree instanceof Boolean) && isEmpty(tree);
  }

  /** Returns the values of each field of some objects. The elements of a list are taken together, since a set may change their order. */
  private static Map<Object, List<Object>> members(List<?> trees) {
    var all = new LinkedHashMap<Object, List<Object>>();
    collect(trees, all);
    return all;
  }

  private static void collect(Object tree, Map<Object, List<Object>> all) {
    if (tree instanceof List<?> items) items.forEach(item -> collect(item, all));
    if (tree instanceof Map<?, ?> map) map.forEach((name, value) -> all.computeIfAbsent(name, first -> new ArrayList<>()).add(value));
  }

  static boolean isEmpty(Object tree) {
    if (tree instanceof Map<?, ?> object) return object.values().stream().allMatch(LostMembers::isEmpty);
    return tree == null || tree instanceof Number n && n.doubleValue() == 0 || List.of("", false, List.of()).contains(tree);
  }
}
