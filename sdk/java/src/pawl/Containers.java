package pawl;

import static pawl.Mismatch.expect;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import pawl.Codec.Pair;

/** The codecs of collections, maps, arrays, Optional and Object. */
final class Containers {
  // A value is decoded into the first class that fits its declared type.
  private static final List<Function<List<Object>, Object>> COLLECTIONS =
      List.of(ArrayList::new, LinkedHashSet::new, TreeSet::new, LinkedList::new, ArrayDeque::new);
  private static final List<Function<Map<Object, Object>, Object>> MAPS = List.of(LinkedHashMap::new, TreeMap::new);

  private Containers() {}

  static Optional<Pair> of(Shape shape, Function<Shape, Codec> part) {
    Class<?> type = shape.raw();
    if (type == Object.class) return Optional.of(new Pair(value -> plain(value, false), tree -> plain(tree, true)));
    if (type != Optional.class && !type.isArray() && !Collection.class.isAssignableFrom(type) && !Map.class.isAssignableFrom(type)) {
      return Optional.empty();
    }
    Codec first = part.apply(shape.argument(0)), second = part.apply(shape.argument(1));
    if (type.isArray()) return Optional.of(array(first));
    if (type == Optional.class) {
      return Optional.of(new Pair(value -> present((Optional<?>) value, first), tree -> Optional.of(first.decode(tree))));
    }
    if (Map.class.isAssignableFrom(type)) {
      return Containers.<Map<Object, Object>>ofEnums(type, first.type).or(() -> fitting(type, MAPS, Map.of())).map(make -> new Pair(
          value -> entries((Map<?, ?>) ordered(type, value), first::encodeKey, second::encode),
          tree -> make.apply(entries((Map<?, ?>) expect(Map.class, tree), first::decodeKey, second::decode))));
    }
    return Containers.<List<Object>>ofEnums(type, first.type).or(() -> fitting(type, COLLECTIONS, List.of())).map(make -> new Pair(
        value -> items((Collection<?>) ordered(type, value), first::encode),
        tree -> make.apply(items((List<?>) expect(List.class, tree), first::decode))));
  }

  private static <T> Optional<Function<T, Object>> fitting(Class<?> type, List<Function<T, Object>> makers, T empty) {
    return makers.stream().filter(make -> type.isInstance(make.apply(empty))).findFirst();
  }

  /** Returns the maker of an EnumSet or an EnumMap. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  private static <T> Optional<Function<T, Object>> ofEnums(Class<?> type, Class constants) {
    if (!constants.isEnum() || type != EnumSet.class && type != EnumMap.class) return Optional.empty();
    return Optional.of(parts -> {
      Object made = type == EnumSet.class ? EnumSet.noneOf(constants) : new EnumMap(constants);
      if (made instanceof Map map) map.putAll((Map) parts);
      else ((Collection) made).addAll((Collection) parts);
      return made;
    });
  }

  /** Rejects a container that would come back with another order. */
  private static Object ordered(Class<?> declared, Object value) {
    if (declared == List.class) return value;
    boolean sorted = SortedMap.class.isAssignableFrom(declared) || SortedSet.class.isAssignableFrom(declared) || value instanceof TreeMap || value instanceof TreeSet;
    boolean compared = value instanceof SortedMap<?, ?> m && m.comparator() != null || value instanceof SortedSet<?> s && s.comparator() != null;
    if (value instanceof PriorityQueue || value instanceof PriorityBlockingQueue || sorted && compared) {
      throw new Mismatch(" has an order that cannot be recorded: use a list, or a TreeSet or TreeMap with the natural order");
    }
    return value;
  }

  private static Object present(Optional<?> value, Codec content) {
    Object tree = content.encode(value.orElse(null));
    if (tree == null && value.isPresent()) throw new Mismatch(" is " + value + ", and would come back empty");
    return tree;
  }

  private static Pair array(Codec element) {
    return new Pair(value -> items(IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList(), element::encode), tree -> {
      var items = items((List<?>) expect(List.class, tree), element::decode);
      Object array = Array.newInstance(element.type, items.size());
      for (int i = 0; i < items.size(); i++) Array.set(array, i, items.get(i));
      return array;
    });
  }

  /** Copies plain JSON. Any other value would not come back with its class. */
  private static Object plain(Object value, boolean decoding) {
    if (value == null || value instanceof String || value instanceof Boolean) return value;
    if (value instanceof Marked m) {
      if (m.plain() instanceof Long n && m.note().equals("I")) return Math.toIntExact(n);
      return m.plain() instanceof Long n && m.note().equals("G") ? BigInteger.valueOf(n) : plain(m.plain(), decoding);
    }
    if (value instanceof Integer) return new Marked(value, "I");
    if (value instanceof BigInteger n && n.bitLength() < 64) return new Marked(value, "G");
    if (value instanceof BigDecimal n && decoding) return Scalars.finite(n.scale() == 0 ? n.toBigInteger() : n.doubleValue());
    if (value instanceof Long || value instanceof Double || value instanceof BigInteger) return Scalars.finite((Number) value);
    if (value instanceof List<?> list) return items(list, item -> plain(item, decoding));
    if (value instanceof Map<?, ?> map) return entries(map, key -> expect(String.class, key), item -> plain(item, decoding));
    if (Futures.isUnfinished(value.getClass())) throw new Mismatch(" is a " + value.getClass().getName() + ", which is not data" + Futures.advice(value.getClass()));
    throw Mismatch.of("a " + value.getClass().getName(), "plain JSON: declare its type instead of Object");
  }

  static List<Object> items(Collection<?> from, UnaryOperator<Object> convert) {
    var to = new ArrayList<>(from.size());
    try {
      for (var item : from) to.add(convert.apply(item));
    } catch (Mismatch e) {
      throw e.in("[" + to.size() + "]");
    }
    return from instanceof Set<?> set && Replay.current() != null && hasNoOrder(set) ? sorted(to) : to;
  }

  private static boolean hasNoOrder(Set<?> set) {
    return !(set instanceof EnumSet) && !set.spliterator().hasCharacteristics(Spliterator.ORDERED);
  }

  /** A replay compares the inputs of steps, and the order of a set such as Set.of differs between JVMs. */
  private static List<Object> sorted(List<Object> trees) {
    var byText = new TreeMap<String, List<Object>>();
    for (Object tree : trees) byText.computeIfAbsent(Json.of(withSortedMembers(tree)).text(), text -> new ArrayList<>()).add(tree);
    return byText.values().stream().flatMap(List::stream).toList();
  }

  private static Object withSortedMembers(Object tree) {
    if (tree instanceof Map<?, ?> map) return new TreeMap<>(entries(map, name -> name, Containers::withSortedMembers));
    return tree instanceof List<?> list ? items(list, Containers::withSortedMembers) : tree;
  }

  static Map<Object, Object> entries(Map<?, ?> from, UnaryOperator<Object> convertKey, UnaryOperator<Object> convert) {
    var to = new LinkedHashMap<>();
    from.forEach((key, value) -> {
      try {
        to.put(convertKey.apply(key), convert.apply(value));
      } catch (Mismatch e) {
        throw e.in("." + key);
      }
    });
    if (to.size() < from.size()) throw new Mismatch(" has two keys that would become one");
    return to;
  }
}
