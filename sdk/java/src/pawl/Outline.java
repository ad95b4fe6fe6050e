package pawl;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Finds the members of a recorded value that its type lacks, as after a rollback or a rename. The value need not fit the type. */
final class Outline {
  private enum Kind { OPAQUE, JACKSON, OPTIONAL, ITEMS, ENTRIES, SEALED, STRUCT }

  private final Shape shape;
  private final Kind kind;
  private final Map<Shape, Outline> all; // those of one type, which may contain itself
  private final Map<String, Field> fields = new LinkedHashMap<>();
  private final Map<String, Shape> subtypes = new LinkedHashMap<>(); // by their tags
  private final boolean isTagged;
  private final Codec jackson; // null unless the class has its annotations

  static Outline of(Shape shape) {
    return new Outline(shape, new ConcurrentHashMap<>());
  }

  private Outline(Shape shape, Map<Shape, Outline> all) {
    this.shape = shape;
    this.all = all;
    kind = kindOf(shape.raw());
    isTagged = Structs.isTagged(shape.raw());
    jackson = kind == Kind.JACKSON ? Codec.of(shape, "a value") : null;
    if (kind == Kind.STRUCT) shape.fields().forEach(field -> fields.put(field.getName(), field));
    if (kind == Kind.SEALED) {
      Structs.family(shape.raw()).filter(c -> !Modifier.isAbstract(c.getModifiers())).forEach(c -> subtypes.put(Shape.nameOf(c), shape.subtype(c)));
    }
  }

  /** It tries the kinds in the order of {@link Codec}. */
  private static Kind kindOf(Class<?> type) {
    if (Jackson.converts(type)) return Jackson.isNode(type) ? Kind.OPAQUE : Kind.JACKSON;
    if (type == Object.class || Scalars.of(type).isPresent()) return Kind.OPAQUE;
    if (type == Optional.class) return Kind.OPTIONAL;
    if (type.isArray() || Collection.class.isAssignableFrom(type)) return Kind.ITEMS;
    if (Map.class.isAssignableFrom(type)) return Kind.ENTRIES;
    return Modifier.isAbstract(type.getModifiers()) ? Kind.SEALED : Kind.STRUCT;
  }

  private Outline outline(Shape part) {
    return all.computeIfAbsent(part, s -> new Outline(s, all));
  }

  /** Returns the different lost members of a tree with present names, except those whose paths are excused. Members for which counts is false are left out. */
  List<Lack> lacks(Object tree, Predicate<String> isExcused, Predicate<Object> counts) {
    var found = new LinkedHashMap<List<String>, Boolean>();
    search(List.of(), tree, new Search(isExcused, counts, (steps, isRenamed) -> found.merge(steps, isRenamed, Boolean::logicalOr)));
    return found.entrySet().stream().map(lack -> new Lack(lack.getKey(), lack.getValue())).toList();
  }

  /** The rules of one search, and the receiver of its findings. */
  record Search(Predicate<String> isExcused, Predicate<Object> counts, BiConsumer<List<String>, Boolean> found) {
    boolean wants(List<String> steps, Object member) {
      return counts.test(member) && !isExcused.test(String.join(".", steps));
    }
  }

  private void search(List<String> steps, Object tree, Search search) {
    if (!(tree instanceof Map || tree instanceof List)) return;
    switch (kind) {
      case OPAQUE -> {}
      case JACKSON -> new JacksonProbe(jackson, tree).search(steps, shape, search);
      case ITEMS -> {
        if (tree instanceof List<?> items) items.forEach(item -> outline(shape.argument(0)).search(steps, item, search));
      }
      case OPTIONAL -> outline(shape.argument(0)).search(steps, tree, search);
      case ENTRIES -> {
        if (tree instanceof Map<?, ?> entries) entries.values().forEach(entry -> outline(shape.argument(1)).search(steps, entry, search));
      }
      case SEALED -> {
        if (tree instanceof Map<?, ?> members && subtypes.get(members.get(Structs.TAG)) instanceof Shape subtype) outline(subtype).search(steps, tree, search);
      }
      case STRUCT -> {
        if (tree instanceof Map<?, ?> members) searchStruct(steps, members, search);
      }
    }
  }

  private void searchStruct(List<String> steps, Map<?, ?> members, Search search) {
    members.forEach((key, member) -> {
      String name = (String) key;
      if (fields.get(name) instanceof Field field) {
        if (member instanceof Map || member instanceof List) outline(shape.resolve(field.getGenericType())).search(Lack.below(steps, name), member, search);
      } else if (!(isTagged && name.equals(Structs.TAG))) {
        // With both names of a renamed field, the two have swapped, and the value under the present name is the lost one.
        var renamed = fields.values().stream().filter(f -> name.equals(FormerNames.formerOf(f)) && members.containsKey(f.getName())).findFirst();
        List<String> path = Lack.below(steps, renamed.map(Field::getName).orElse(name));
        if (search.wants(path, member)) search.found.accept(path, renamed.isPresent() || !members.keySet().containsAll(fields.keySet()));
      }
    });
  }
}
