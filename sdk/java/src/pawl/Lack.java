package pawl;

import java.util.List;
import java.util.stream.Stream;

/**
 * A member of a recorded value for which its type has no place. The steps lead to it, without indexes and keys of maps. It may have been renamed
 * if its object lacks a member that the type has.
 */
record Lack(List<String> steps, boolean isRenamed) {
  String path() {
    return String.join(".", steps);
  }

  static List<String> below(List<String> steps, String name) {
    return Stream.concat(steps.stream(), Stream.of(name)).toList();
  }
}
