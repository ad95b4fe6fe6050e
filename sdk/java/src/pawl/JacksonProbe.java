package pawl;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the members of a recorded value that Jackson ignores. A member is suspect if it is missing after the value was decoded and encoded. An alias
 * or a setter may have read it all the same, so it counts only if the decoded value does not depend on it.
 */
final class JacksonProbe {
  private static final Object REJECTED = new Object();
  private static final Object JUNK = Map.of("\0", List.of("\0")); // no code reads it as it would a real value

  private record Suspect(Map<?, ?> owner, boolean isRenamed) {}

  private final Codec codec;
  private final Object recorded;
  private final Map<List<String>, List<Suspect>> suspects = new LinkedHashMap<>(); // by their steps

  JacksonProbe(Codec codec, Object recorded) {
    this.codec = codec;
    this.recorded = recorded;
  }

  void search(List<String> steps, Shape shape, Outline.Search search) {
    collect(steps, shape, recorded, recoded(recorded), search);
    suspects.forEach((path, group) -> {
      if (!isRead(path.getLast(), group)) search.found().accept(path, group.stream().anyMatch(Suspect::isRenamed));
    });
  }

  /** The shape only tells the keys of maps from fields. */
  private void collect(List<String> steps, Shape shape, Object tree, Object known, Outline.Search search) {
    if (shape.raw() == Optional.class) {
      collect(steps, shape.argument(0), tree, known, search);
    } else if (tree instanceof List<?> all && known instanceof List<?> some) {
      for (int i = 0; i < Math.min(all.size(), some.size()); i++) collect(steps, shape.argument(0), all.get(i), some.get(i), search);
    } else if (tree instanceof Map<?, ?> all && known instanceof Map<?, ?> some && !all.equals(some)) {
      boolean isMap = Map.class.isAssignableFrom(shape.raw());
      all.forEach((key, member) -> {
        List<String> path = Lack.below(steps, (String) key);
        if (some.containsKey(key)) {
          collect(isMap ? steps : path, isMap ? shape.argument(1) : shapeOfMember(shape, (String) key), member, some.get(key), search);
        } else if (!isMap && search.wants(path, member)) {
          suspects.computeIfAbsent(path, first -> new ArrayList<>()).add(new Suspect(all, !all.keySet().containsAll(some.keySet())));
        }
      });
    }
  }

  /** It ignores case and separators, as a naming strategy or a JsonProperty mostly changes only those. */
  private static Shape shapeOfMember(Shape owner, String name) {
    String letters = name.replaceAll("[_.-]", "");
    return Stream.<Class<?>>iterate(owner.raw(), Objects::nonNull, Class::getSuperclass).flatMap(c -> Stream.of(c.getDeclaredFields()))
        .filter(field -> field.getName().replace("_", "").equalsIgnoreCase(letters)).map(Field::getGenericType).map(owner::resolve)
        .findFirst().orElse(Shape.of(Object.class));
  }

  private boolean isRead(String name, List<Suspect> group) {
    Set<Object> owners = Collections.newSetFromMap(new IdentityHashMap<>());
    group.forEach(suspect -> owners.add(suspect.owner));
    Object before = recoded(recorded);
    Object without = recoded(edited(recorded, owners, copy -> copy.remove(name)));
    Object spoiled = recoded(edited(recorded, owners, copy -> copy.put(name, JUNK)));
    Object after = recoded(recorded);
    return differs(before, after, without) || differs(before, after, spoiled);
  }

  private Object recoded(Object tree) {
    try {
      return codec.recode("", Json.of(tree)).tree();
    } catch (PawlError e) {
      return REJECTED;
    }
  }

  /** Returns a copy of a tree in which some objects have been edited. */
  private static Object edited(Object tree, Collection<Object> owners, Consumer<Map<Object, Object>> edit) {
    if (tree instanceof List<?> items) return Containers.items(items, item -> edited(item, owners, edit));
    if (!(tree instanceof Map<?, ?> members)) return tree;
    var copy = Containers.entries(members, name -> name, member -> edited(member, owners, edit));
    if (owners.contains(members)) edit.accept(copy);
    return copy;
  }

  /** Compares a probe with the parts that two decodings share. A first value that differs each time says nothing. */
  private static boolean differs(Object before, Object after, Object probe) {
    if (Objects.equals(before, after)) return !Objects.equals(before, probe);
    if (before instanceof Map<?, ?> first && after instanceof Map<?, ?> second) {
      return !(probe instanceof Map<?, ?> third)
          || Stream.concat(first.keySet().stream(), third.keySet().stream()).anyMatch(name -> differs(first.get(name), second.get(name), third.get(name)));
    }
    if (before instanceof List<?> first && after instanceof List<?> second && first.size() == second.size()) {
      return !(probe instanceof List<?> third && third.size() == first.size())
          || IntStream.range(0, first.size()).anyMatch(i -> differs(first.get(i), second.get(i), third.get(i)));
    }
    return false;
  }
}
