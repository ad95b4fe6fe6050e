package pawl;

import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.math.BigInteger;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Converts the values of one declared type to trees of JSON and back, and checks both. */
final class Codec {
  /** One direction. It never gets null. */
  interface Conversion {
    Object of(Object value) throws Exception;
  }

  record Pair(Conversion encoder, Conversion decoder) {}

  private static final ClassValue<Codec> BY_CLASS = new ClassValue<>() {
    @Override
    protected Codec computeValue(Class<?> c) {
      return of(Shape.of(c), "a value");
    }
  };

  final Class<?> type;
  private final Shape shape;
  private final Pair pair;
  private volatile Outline outline; // null until it is needed
  private boolean ofField;
  private FormerNames names; // null unless the values are state with renamed fields

  /** The table has the codecs that are being made, since a type may contain itself. */
  private Codec(Shape shape, Map<Shape, Codec> made) {
    made.put(shape, this);
    Function<Shape, Codec> part = s -> made.containsKey(s) ? made.get(s) : new Codec(s, made);
    this.shape = shape;
    type = shape.raw();
    pair = Jackson.of(shape).or(() -> Scalars.of(type)).or(() -> Containers.of(shape, part)).or(() -> Structs.of(shape, part))
        .orElseThrow(() -> new Mismatch(" has the type " + type.getName() + ", which is not data" + advice(type)));
  }

  /** Returns the end of the error for a type that is not data. */
  private static String advice(Class<?> type) {
    if (Futures.isUnfinished(type) || !Structs.lacksConstructor(type)) return Futures.advice(type);
    return ": make it a record, or give it a constructor without parameters, which may be private. "
        + "To Lombok's @Value or @Builder, add @NoArgsConstructor(force = true) and @AllArgsConstructor";
  }

  static Codec of(Class<?> c) {
    return BY_CLASS.get(c);
  }

  static Codec of(Shape shape, String path) {
    try {
      return new Codec(shape, new HashMap<>());
    } catch (Mismatch e) {
      throw e.at(path);
    }
  }

  /** Returns the codec of a type whose values are state, in which a field may have a former name. */
  static Codec ofState(Shape shape, String path) {
    Codec codec = of(shape, path);
    codec.names = FormerNames.of(shape).orElse(null);
    return codec;
  }

  /**
   * In a field, an Integer in the place of an Object stays one, so that a restart changes nothing. In other values it
   * arrives as a Long, whichever language has sent it.
   */
  static Codec ofField(Shape shape, String path) {
    Codec codec = ofState(shape, path);
    codec.ofField = true;
    return codec;
  }

  Json write(String path, Object value) {
    return text(path, () -> names == null ? encode(value) : names.stored(encode(value)), ofField);
  }

  /** Encodes a value that has just been decoded, and is recorded already. */
  Json writeUncompared(String path, Object value) {
    Difference.COMPARING.set(false);
    try {
      return write(path, value);
    } finally {
      Difference.COMPARING.remove();
    }
  }

  /** Returns a recorded value as this type writes it. */
  Json recode(String path, Json recorded) {
    return writeUncompared(path, read(path, recorded));
  }

  /** Returns the members of a recorded value, which may be null, that are not empty and that the type lacks. It leaves out the excused paths. */
  List<Lack> lacks(Json recorded, Predicate<String> isExcused) {
    return lacks(recorded, isExcused, member -> !LostMembers.isEmpty(member));
  }

  /** Is lacks for the members whose values count. */
  List<Lack> lacks(Json recorded, Predicate<String> isExcused, Predicate<Object> counts) {
    if (recorded == null || !recorded.hasParts()) return List.of();
    if (outline == null) outline = Outline.of(shape);
    return outline.lacks(names == null ? recorded.tree() : names.present(recorded.tree()), isExcused, counts);
  }

  /** Encodes a value that has no declared type, by the classes of its parts. */
  static Json loose(String path, Object value) {
    return text(path, () -> byClass(value), false);
  }

  private static Object byClass(Object value) {
    if (value instanceof Collection<?> items) return Containers.items(items, Codec::byClass);
    if (value instanceof Map<?, ?> map) return Containers.entries(map, key -> String.valueOf(Marked.plainOf(byClass(key))), Codec::byClass);
    if (value instanceof ZoneId zone) return zone.getId(); // its classes are private
    return value == null ? null : of(value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass()).encode(value);
  }

  private static Json text(String path, Supplier<Object> tree, boolean ofField) {
    try {
      return Json.of(tree.get(), ofField);
    } catch (Mismatch e) {
      throw e.at(path);
    } catch (StackOverflowError e) {
      throw Mismatch.tooDeep().at(path);
    }
  }

  /** Decodes a value, which may be absent. */
  @SuppressWarnings("unchecked")
  <T> T read(String path, Json json) {
    try {
      return (T) decode(json == null ? null : names == null ? json.tree() : names.present(json.tree()));
    } catch (Mismatch e) {
      throw e.at(path);
    } catch (StackOverflowError e) {
      throw Mismatch.tooDeep().at(path);
    }
  }

  /** Returns the result of a step that a rehearsal has no record of. A number is 0, since the code may unbox it. */
  @SuppressWarnings("unchecked")
  <T> T guess() {
    Object zero = Shape.zero(MethodType.methodType(type).unwrap().returnType());
    return (T) (zero != null ? zero : decode(null));
  }

  Object encode(Object value) {
    return value == null ? null : convert(pair.encoder, type.isPrimitive() ? value : Mismatch.expect(type, value));
  }

  Object decode(Object tree) {
    if (tree != null) return convert(pair.decoder, type == Object.class || type == ZonedDateTime.class ? tree : Marked.plainOf(tree));
    if (Shape.zero(type) != null) throw Mismatch.of(null, "of the type " + type);
    return type == Optional.class ? Optional.empty() : null;
  }

  /** Returns the text of a value that is the key of a map. */
  String encodeKey(Object key) {
    Object tree = encode(key);
    if (!(tree instanceof String || tree instanceof Number && Number.class.isAssignableFrom(type))) throw Mismatch.of(key, "a key: use a text or a number");
    return tree.toString();
  }

  boolean isInteger() {
    return type == Integer.class || type == Long.class || type == Short.class || type == Byte.class || type == BigInteger.class;
  }

  Object decodeKey(Object text) {
    return decode(Number.class.isAssignableFrom(type) ? new Json((String) text).tree() : text);
  }

  private Object convert(Conversion conversion, Object value) {
    try {
      return conversion.of(value);
    } catch (Mismatch e) {
      throw e;
    } catch (Exception e) {
      throw new Mismatch(" is not a valid " + type.getSimpleName() + ": " + (e instanceof InvocationTargetException ? e.getCause() : e).getMessage());
    }
  }
}
