package pawl;

import static pawl.Mismatch.expect;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import pawl.Codec.Pair;

/** The codecs of records, data classes of Kotlin, classes with a constructor without parameters, and sealed types. */
final class Structs {
  static final String TAG = "type"; // the field that names the subclass of a sealed type

  private record Part(Field field, Codec codec) {
    String name() {
      return field.getName();
    }

    /** Returns this part of a value. A container is a shallow copy, since a constructor may change it in place. */
    Object copy(Object owner) throws IllegalAccessException {
      Object member = field.get(owner);
      Class<?> type = field.getType();
      if (member == null) return null;
      if (type.isArray()) {
        Object array = Array.newInstance(type.componentType(), Array.getLength(member));
        System.arraycopy(member, 0, array, 0, Array.getLength(member));
        return array;
      }
      if (type == List.class || type == Collection.class) return new ArrayList<>((Collection<?>) member);
      if (type == Set.class) return new LinkedHashSet<>((Set<?>) member);
      if (type == Map.class) return new LinkedHashMap<>((Map<?, ?>) member);
      return member instanceof Collection || member instanceof Map ? codec.decode(Json.of(codec.encode(member), true).tree()) : member;
    }

    Object read(Map<?, ?> members) {
      if (field.getType().isPrimitive() && !members.containsKey(name())) return Shape.zero(field.getType());
      return in(name(), () -> codec.decode(members.get(name())));
    }
  }

  private Structs() {}

  static Optional<Pair> of(Shape shape, Function<Shape, Codec> codecs) {
    Class<?> type = shape.raw();
    if (Shape.ofJdk(type) || Actor.class.isAssignableFrom(type) || type == PawlMap.class) return Optional.empty();
    if (Modifier.isAbstract(type.getModifiers())) return type.isSealed() ? Optional.of(sealed(shape, codecs)) : Optional.empty();
    for (Class<?> c = type; c != Object.class && c != Record.class; c = c.getSuperclass()) {
      if (Shape.ofJdk(c)) return Optional.empty(); // its fields cannot be read
    }
    boolean tagged = isTagged(type);
    var parts = new ArrayList<Part>();
    for (var field : shape.fields()) {
      if (tagged && field.getName().equals(TAG)) throw new Mismatch("." + TAG + " is needed for the name of the class: rename the field");
      parts.add(new Part(field, in(field.getName(), () -> codecs.apply(shape.resolve(field.getGenericType())))));
    }
    if (parts.isEmpty() && !type.isRecord() && !tagged) return Optional.empty(); // such as a service without fields
    String tag = tagged ? Shape.nameOf(type) : null;
    var passed = passed(type, parts);
    var canonical = passed.isEmpty() ? null : constructor(type, parameters(passed)).orElse(null);
    return decoder(type, parts, passed).map(decoder -> new Pair(value -> {
      Map<String, Object> members = encode(type, tag, parts, value);
      if (canonical != null) refuseConversion(canonical, passed, value, members);
      return members;
    }, decoder));
  }

  /** Reports whether a class of the application has fields, and no constructor with which a decoder could begin. */
  static boolean lacksConstructor(Class<?> type) {
    return !Modifier.isAbstract(type.getModifiers()) && !Shape.of(type).fields().isEmpty() && constructor(type, List.of()).isEmpty();
  }

  /** Reports whether the values of a class have the field TAG. */
  static boolean isTagged(Class<?> type) {
    return type != null && (type.isSealed() || Stream.of(type.getInterfaces()).anyMatch(Class::isSealed) || isTagged(type.getSuperclass()));
  }

  private static Map<String, Object> encode(Class<?> type, String tag, List<Part> parts, Object value) throws IllegalAccessException {
    if (value.getClass() != type) throw new Mismatch(" is a " + value.getClass().getName() + ", and would come back as its superclass: use a sealed type");
    var members = new LinkedHashMap<String, Object>();
    if (tag != null) members.put(TAG, tag);
    for (var part : parts) {
      Object member = part.field.get(value);
      members.put(part.name(), in(part.name(), () -> part.codec.encode(member)));
    }
    return members;
  }

  /**
   * Rejects a value that its constructor would change. Decoding cannot bypass the constructor of a record, so one that adds a
   * tax would add it at each decoding. One that trims, rounds or copies gives the same value again.
   */
  private static void refuseConversion(Constructor<?> canonical, List<Part> passed, Object value, Map<String, Object> members) throws ReflectiveOperationException {
    var arguments = new Object[passed.size()];
    for (int i = 0; i < arguments.length; i++) arguments[i] = passed.get(i).copy(value);
    Object again;
    try {
      again = canonical.newInstance(arguments);
    } catch (InvocationTargetException e) {
      return; // decoding reports that, so it is no silent change
    }
    for (var part : passed) {
      Object back = part.field.get(again);
      if (Objects.deepEquals(part.field.get(value), back) || Objects.equals(members.get(part.name()), part.codec.encode(back))) continue;
      throw new Mismatch(".%s would come back as %.60s, since the constructor of %s converts it again whenever Pawl decodes it: move the conversion to a static method"
          .formatted(part.name(), back, value.getClass().getSimpleName()));
    }
  }

  /** The first fields that a record or a data class declares are the parameters of its constructor. */
  private static List<Part> passed(Class<?> type, List<Part> parts) {
    long components = type.isRecord() ? parts.size() : Stream.of(type.getDeclaredMethods()).filter(m -> m.getName().matches("component\\d+")).count();
    return parts.stream().filter(part -> part.field.getDeclaringClass() == type).limit(components).toList();
  }

  private static List<String> parameters(List<Part> passed) {
    return passed.stream().map(part -> part.field.getType().getName()).toList();
  }

  private static Optional<Codec.Conversion> decoder(Class<?> type, List<Part> parts, List<Part> passed) {
    var assigned = parts.stream().filter(part -> !passed.contains(part)).toList();
    var parameters = parameters(passed);
    // If parameters have defaults, Kotlin adds a constructor with a bit for each one that is left out.
    var defaults = constructor(type, Stream.concat(parameters.stream(), Stream.of("int", "kotlin.jvm.internal.DefaultConstructorMarker")).toList());
    return defaults.or(() -> constructor(type, parameters)).map(constructor -> tree -> {
      Map<?, ?> members = expect(Map.class, tree);
      var arguments = new Object[constructor.getParameterCount()];
      int absent = 0;
      for (int i = 0; i < passed.size(); i++) {
        arguments[i] = passed.get(i).read(members);
        if (!members.containsKey(passed.get(i).name())) absent |= 1 << i;
      }
      if (defaults.isPresent()) arguments[passed.size()] = absent;
      Object value = constructor.newInstance(arguments);
      for (var part : assigned) if (members.containsKey(part.name())) part.field.set(value, part.read(members));
      return value;
    });
  }

  private static Optional<Constructor<?>> constructor(Class<?> type, List<String> parameters) {
    return Stream.of(type.getDeclaredConstructors())
        .filter(c -> Stream.of(c.getParameterTypes()).map(Class::getName).toList().equals(parameters) && c.trySetAccessible()).findAny();
  }

  private static Pair sealed(Shape shape, Function<Shape, Codec> codecs) {
    var kinds = new LinkedHashMap<String, Codec>();
    family(shape.raw()).filter(c -> !Modifier.isAbstract(c.getModifiers())).distinct().forEach(c -> {
      if (c.isEnum() || Jackson.converts(c) || kinds.put(Shape.nameOf(c), codecs.apply(shape.subtype(c))) != null) {
        throw new Mismatch(" permits " + c.getName() + ", which needs to be a plain record or class with a name of its own");
      }
    });
    return new Pair(
        value -> Scalars.oneOf(kinds, Shape.nameOf(value.getClass())).encode(value),
        tree -> in(TAG, () -> Scalars.oneOf(kinds, expect(Map.class, tree).get(TAG))).decode(tree));
  }

  /** Returns a class, and its subclasses as far as it is sealed. */
  static Stream<Class<?>> family(Class<?> c) {
    return Stream.concat(Stream.of(c), c.isSealed() ? Stream.of(c.getPermittedSubclasses()).flatMap(Structs::family) : Stream.empty());
  }

  private static <T> T in(String name, Supplier<T> code) {
    try {
      return code.get();
    } catch (Mismatch e) {
      throw e.in("." + name);
    }
  }
}
