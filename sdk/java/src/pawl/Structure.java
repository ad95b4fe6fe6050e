package pawl;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;

/** Copies the containers, records and objects in a value. It shares the fields that are not encoded, such as a client, and all that it cannot make. */
final class Structure {
  private record Part(Field field, boolean shownToJackson) {}

  private record Plan(Constructor<?> constructor, List<Part> parts, boolean ofJackson) {}

  private static final ClassValue<Optional<Plan>> PLANS = new ClassValue<>() {
    @Override
    protected Optional<Plan> computeValue(Class<?> type) {
      return Unchecked.call(() -> planOf(type));
    }
  };

  private final Map<Object, Object> copies = new IdentityHashMap<>(); // the objects of Jackson may refer to their owners

  private Structure() {}

  @SuppressWarnings("unchecked")
  static <T> T copyOf(T value) {
    return (T) new Structure().copy(value, false);
  }

  private Object copy(Object value, boolean byJackson) {
    if (value == null || value instanceof String || value instanceof Number || value instanceof Enum) return value;
    if (value instanceof Optional<?> optional) return optional.map(content -> copy(content, byJackson));
    if (value instanceof EnumSet<?> constants) return constants.clone();
    if (value instanceof Date date) return date.clone();
    if (value.getClass().isArray()) return array(value, byJackson);
    if (copies.containsKey(value)) return copies.get(value);
    try {
      if (value instanceof Collection || value instanceof Map) return container(value, byJackson);
      if (Jackson.isNode(value.getClass())) return value.getClass().getMethod("deepCopy").invoke(value);
      Plan plan = PLANS.get(value.getClass()).orElse(null);
      return plan == null ? value : struct(value, plan, byJackson || plan.ofJackson);
    } catch (ReflectiveOperationException | UnsupportedOperationException cannotBeMade) {
      return value;
    }
  }

  private Object array(Object value, boolean byJackson) {
    int length = Array.getLength(value);
    Object made = Array.newInstance(value.getClass().componentType(), length);
    System.arraycopy(value, 0, made, 0, length);
    if (made instanceof Object[] items) for (int i = 0; i < length; i++) items[i] = copy(items[i], byJackson);
    return made;
  }

  @SuppressWarnings("unchecked")
  private Object container(Object value, boolean byJackson) throws ReflectiveOperationException {
    Object made = containerLike(value);
    if (value instanceof Map<?, ?> entries) {
      var map = (Map<Object, Object>) made;
      map.clear();
      entries.forEach((key, item) -> map.put(key, copy(item, byJackson)));
    } else {
      var items = (Collection<Object>) made;
      items.clear();
      items.addAll(((Collection<?>) value).stream().map(item -> copy(item, byJackson)).toList());
    }
    return made;
  }

  /** Returns a new container that fits each variable which can hold the value. Only interfaces can name the private classes of the JDK. */
  private static Object containerLike(Object value) throws ReflectiveOperationException {
    Class<?> type = value.getClass();
    if (type == ArrayList.class) return new ArrayList<>();
    if (value instanceof Cloneable && Shape.ofJdk(type.getMethod("clone").getDeclaringClass())) return type.getMethod("clone").invoke(value);
    if (!Shape.ofJdk(type)) throw new InstantiationException(); // it may have more than its items
    if (value instanceof PriorityQueue<?> queue) return new PriorityQueue<>(queue.comparator());
    if (value instanceof PriorityBlockingQueue<?> queue) return new PriorityBlockingQueue<>(queue);
    if (Modifier.isPublic(type.getModifiers())) return type.getConstructor().newInstance();
    if (value instanceof SortedMap<?, ?> sorted) return new TreeMap<>(sorted.comparator());
    if (value instanceof SortedSet<?> sorted) return new TreeSet<>(sorted.comparator());
    if (value instanceof Map) return new LinkedHashMap<>();
    if (value instanceof Set) return new LinkedHashSet<>();
    return value instanceof Queue ? new LinkedList<>() : new ArrayList<>();
  }

  private Object struct(Object value, Plan plan, boolean byJackson) throws ReflectiveOperationException {
    Object made = value instanceof Record ? value : plan.constructor.newInstance();
    copies.put(value, made);
    var members = new ArrayList<>(plan.parts.size());
    boolean differs = false;
    for (Part part : plan.parts) {
      Object member = part.field.get(value);
      boolean isEncoded = !part.field.isSynthetic() && !Modifier.isTransient(part.field.getModifiers()) && (!byJackson || part.shownToJackson);
      Object own = isEncoded ? copy(member, byJackson) : member;
      differs |= own != member;
      if (value instanceof Record) members.add(own);
      else part.field.set(made, own);
    }
    if (value instanceof Record && differs) copies.put(value, plan.constructor.newInstance(members.toArray()));
    return copies.get(value);
  }

  /** A class without fields has no plan, since it may be a singleton. */
  private static Optional<Plan> planOf(Class<?> type) throws ReflectiveOperationException {
    var parts = new ArrayList<Part>();
    for (Class<?> c = type; c != Object.class && c != Record.class; c = c.getSuperclass()) {
      if (Shape.ofJdk(c) || c.isHidden()) return Optional.empty();
      for (Field field : c.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) continue;
        if (!field.trySetAccessible()) return Optional.empty();
        parts.add(new Part(field, Jackson.shows(field)));
      }
    }
    if (parts.isEmpty()) return Optional.empty();
    Constructor<?> constructor = type.isRecord()
        ? type.getDeclaredConstructor(parts.stream().map(part -> part.field.getType()).toArray(Class<?>[]::new))
        : Errors.inherited(type, Object.class.getConstructor());
    constructor.trySetAccessible();
    return Optional.of(new Plan(constructor, parts, Jackson.converts(type)));
  }
}
