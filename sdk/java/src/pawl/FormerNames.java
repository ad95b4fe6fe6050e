package pawl;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies {@link Was} to the fields inside the value of an actor's field. Such a field stays recorded under its former name. */
final class FormerNames {
  private final Shape root;
  private final Map<Shape, List<Field>> fields = new HashMap<>(); // of each shape in the root, except scalars and those of Jackson
  private final Map<Shape, Map<Field, String>> formers = new HashMap<>(); // the former names that can work

  private FormerNames(Shape root) {
    this.root = root;
    collect(root);
  }

  /** Returns nothing for a type without former names. It throws an Unusable for a name that cannot work. */
  static Optional<FormerNames> of(Shape shape) {
    return Optional.of(new FormerNames(shape)).filter(names -> names.formers.values().stream().anyMatch(own -> !own.isEmpty()));
  }

  private void collect(Shape shape) {
    Class<?> type = shape.raw();
    if (fields.containsKey(shape) || Jackson.converts(type) || Scalars.of(type).isPresent()) return;
    boolean isContainer = type.isArray() || Shape.ofJdk(type);
    List<Field> own = isContainer || isAbstract(type) ? List.of() : shape.fields();
    fields.put(shape, own);
    formers.put(shape, new HashMap<>());
    for (var field : own) {
      String former = formerOf(field);
      if (former == null) continue;
      requireFree(field, type, own);
      formers.get(shape).put(field, former);
    }
    (isContainer ? shape.arguments().stream() : subtypes(shape)).forEach(this::collect);
    own.forEach(field -> collect(shape.resolve(field.getGenericType())));
  }

  /** The former name of a field is taken. */
  @SuppressWarnings("serial")
  static final class Unusable extends RuntimeException {
    Unusable(String message) {
      super(message, null, false, false);
    }
  }

  private static void requireFree(Field field, Class<?> type, List<Field> all) {
    String former = formerOf(field);
    boolean isTag = former.equals(Structs.TAG) && Structs.isTagged(type);
    if (!isTag && all.stream().noneMatch(f -> f.getName().equals(former) || !f.equals(field) && former.equals(formerOf(f)))) return;
    String reason = isTag ? "that JSON field holds the name of the class: remove @Was" : "a field of that class has or has had that name too: remove @Was, or rename the other field";
    throw new Unusable("@Was(\"" + former + "\") on " + type.getName() + "." + field.getName() + " cannot work, since " + reason);
  }

  static String formerOf(Field field) {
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
      String former = formers.get(shape).get(field);
      if (name.equals(former)) return field.getName();
      // A release without the declaration has recorded the present name alone.
      if (former != null && name.equals(field.getName())) return stores || members.containsKey(former) ? former : name;
    }
    return name;
  }
}
