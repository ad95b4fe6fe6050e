package pawl;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies {@link Was} to the fields inside the value of an actor's field. Such a field stays recorded under its former name. */
final class FormerNames {
  /** The former names at any depth, by the present ones. */
  final Map<String, String> pairs = new HashMap<>();

  private final Shape root;
  private final Map<Shape, List<Field>> fields = new HashMap<>(); // of each shape in the root, except scalars and those of Jackson

  private FormerNames(Shape root) {
    this.root = root;
    collect(root);
  }

  /** Returns nothing for a type without former names. It throws a Mismatch for a name that two fields have. */
  static Optional<FormerNames> of(Shape shape) {
    return Optional.of(new FormerNames(shape)).filter(names -> !names.pairs.isEmpty());
  }

  private void collect(Shape shape) {
    Class<?> type = shape.raw();
    if (fields.containsKey(shape) || Jackson.converts(type) || Scalars.of(type).isPresent()) return;
    boolean isContainer = type.isArray() || Shape.ofJdk(type);
    List<Field> own = isContainer || isAbstract(type) ? List.of() : shape.fields();
    fields.put(shape, own);
    var taken = new HashSet<>(own.stream().map(Field::getName).toList());
    for (var field : own) {
      String former = formerOf(field);
      if (former == null) continue;
      if (!taken.add(former)) throw new Mismatch(" has the former name " + former + ", which belongs to two fields of " + type.getSimpleName() + ": rename one");
      pairs.put(field.getName(), former);
    }
    (isContainer ? shape.arguments().stream() : subtypes(shape)).forEach(this::collect);
    own.forEach(field -> collect(shape.resolve(field.getGenericType())));
  }

  private static String formerOf(Field field) {
    return field.isAnnotationPresent(Was.class) ? field.getAnnotation(Was.class).value() : null;
  }

  private static boolean isAbstract(Class<?> type) {
    return Modifier.isAbstract(type.getModifiers());
  }

  private static Stream<Shape> subtypes(Shape shape) {
    return isAbstract(shape.raw()) && !Shape.ofJdk(shape.raw()) ? Structs.family(shape.raw()).filter(c -> !isAbstract(c)).map(shape::subtype) : Stream.empty();
  }

  /** Returns a tree with the recorded names. */
  Object stored(Object tree) {
    return apply(root, tree, true);
  }

  /** Returns a recorded tree with the present names. If an object has both names, they swap, so the former one counts. */
  Object present(Object tree) {
    return apply(root, tree, false);
  }

  private Object apply(Shape shape, Object tree, boolean stores) {
    Class<?> type = shape.raw();
    if (!fields.containsKey(shape)) return tree;
    if (type == Optional.class) return apply(shape.argument(0), tree, stores);
    if (tree instanceof List<?> items && (type.isArray() || Collection.class.isAssignableFrom(type))) {
      return Containers.items(items, item -> apply(shape.argument(0), item, stores));
    }
    if (!(tree instanceof Map<?, ?> members)) return tree;
    if (Map.class.isAssignableFrom(type)) return Containers.entries(members, key -> key, member -> apply(shape.argument(1), member, stores));
    Shape struct = subtypes(shape).filter(kind -> Shape.nameOf(kind.raw()).equals(members.get(Structs.TAG))).findFirst().orElse(shape);
    return applyToStruct(struct, members, stores);
  }

  private Object applyToStruct(Shape shape, Map<?, ?> members, boolean stores) {
    var renamed = new LinkedHashMap<Object, Object>();
    members.forEach((name, member) -> {
      Object other = otherName(shape, members, name, stores), present = stores ? name : other;
      var field = fields.get(shape).stream().filter(f -> f.getName().equals(present)).findFirst();
      renamed.put(other, field.isEmpty() ? member : apply(shape.resolve(field.get().getGenericType()), member, stores));
    });
    return renamed;
  }

  private Object otherName(Shape shape, Map<?, ?> members, Object name, boolean stores) {
    for (var field : fields.get(shape)) {
      String former = formerOf(field);
      if (name.equals(former)) return field.getName();
      // A release without the declaration has recorded the present name alone.
      if (former != null && name.equals(field.getName())) return stores || members.containsKey(former) ? former : name;
    }
    return name;
  }
}
