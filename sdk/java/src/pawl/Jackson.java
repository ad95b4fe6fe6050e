package pawl;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The codec of classes that have annotations of Jackson, and of JsonNode. It uses the application's Jackson 3 or 2 by
 * reflection. Other classes never use it, so a new dependency does not change their recorded form. Each value is read back and
 * compared.
 */
final class Jackson {
  private static final List<String> VERSIONS = List.of("tools.jackson.", "com.fasterxml.jackson.");
  private static final ClassValue<Object> MAPPERS = new ClassValue<>() {
    @Override
    protected Object computeValue(Class<?> mapper) {
      return Unchecked.call(() -> {
        Object builder = mapper.getMethod("builder").invoke(null);
        builder.getClass().getMethod("findAndAddModules").invoke(builder);
        // Members without a field are those of other releases, of webhooks and of getters. Times keep their offsets.
        for (String feature : List.of("DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES", "DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE",
            "cfg.DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE")) {
          disable(builder, mapper.getName().replace("json.JsonMapper", feature));
        }
        return builder.getClass().getMethod("build").invoke(builder);
      });
    }
  };

  /** A shape in the form that Jackson reads. */
  private record Generic(Type getRawType, Type[] getActualTypeArguments, Type getOwnerType) implements ParameterizedType {
    static Type of(Shape s) {
      return s.arguments().isEmpty() || s.raw().isArray() ? s.raw() : new Generic(s.raw(), s.arguments().stream().map(Generic::of).toArray(Type[]::new), null);
    }
  }

  private Jackson() {}

  /** Switches a feature off, if this version of Jackson has it. */
  private static void disable(Object builder, String feature) throws ReflectiveOperationException {
    int dot = feature.lastIndexOf('.');
    Object constant;
    try {
      constant = Class.forName(feature.substring(0, dot), true, builder.getClass().getClassLoader()).getField(feature.substring(dot + 1)).get(null);
    } catch (ClassNotFoundException | NoSuchFieldException e) {
      return;
    }
    for (var m : builder.getClass().getMethods()) {
      if (m.getName().equals("configure") && m.getParameterTypes()[0].isInstance(constant)) m.invoke(builder, constant, false);
    }
  }

  static boolean isNode(Class<?> type) {
    return type != null && (type.getName().endsWith(".databind.JsonNode") || isNode(type.getSuperclass()));
  }

  static boolean converts(Class<?> type) {
    return marks(type).findAny().isPresent();
  }

  /** Reports whether Jackson encodes a field by its usual rules: it is public, annotated or has a getter, and is not ignored. */
  static boolean shows(Field field) {
    Class<?> owner = field.getDeclaringClass();
    List<Method> getters = Stream.of(owner.getMethods()).filter(m -> m.getParameterCount() == 0 && m.getName().equalsIgnoreCase("get" + field.getName())).toList();
    List<String> marks = Stream.<AnnotatedElement>concat(Stream.of(field), getters.stream()).flatMap(member -> Stream.of(member.getAnnotations()))
        .map(mark -> mark.annotationType().getSimpleName()).filter(name -> name.startsWith("Json")).toList();
    return !marks.contains("JsonIgnore") && (owner.isRecord() || Modifier.isPublic(field.getModifiers()) || !getters.isEmpty() || !marks.isEmpty());
  }

  static Optional<Codec.Pair> of(Shape shape) {
    if (!converts(shape.raw())) return Optional.empty();
    // Both versions share most annotations, but not those of databind.
    var needed = VERSIONS.stream().filter(v -> marks(shape.raw()).anyMatch(mark -> mark.startsWith(v + "databind"))).toList();
    for (String version : needed.isEmpty() ? VERSIONS : needed) {
      try {
        return Optional.of(pair(Class.forName(version + "databind.json.JsonMapper", true, shape.raw().getClassLoader()), shape));
      } catch (ReflectiveOperationException e) {
        // The other version may be there.
      }
    }
    throw new Mismatch(" has annotations of Jackson: add jackson-databind to the dependencies");
  }

  private static Codec.Pair pair(Class<?> mapperClass, Shape shape) throws ReflectiveOperationException {
    Method construct = mapperClass.getMethod("constructType", Type.class);
    Method write = mapperClass.getMethod("writeValueAsString", Object.class);
    Method read = mapperClass.getMethod("readValue", String.class, construct.getReturnType());
    Object mapper = MAPPERS.get(mapperClass), type = construct.invoke(mapper, Generic.of(shape));
    Codec.Conversion encoder = value -> {
      String text = (String) write.invoke(mapper, value);
      if (Difference.COMPARING.get() && !isNode(value.getClass())) Difference.refuse(value, read.invoke(mapper, text, type));
      return new Json(text).tree();
    };
    return new Codec.Pair(encoder, tree -> read.invoke(mapper, Json.of(tree).text(), type));
  }

  /** Returns the names of Jackson's classes among a type, its supertypes and their annotations. */
  private static Stream<String> marks(Class<?> type) {
    if (type == null || Shape.ofJdk(type)) return Stream.empty();
    var annotations = Stream.<AnnotatedElement[]>of(new Class<?>[] {type}, type.getDeclaredFields(), type.getDeclaredMethods(), type.getDeclaredConstructors())
        .flatMap(Stream::of).flatMap(element -> Stream.of(element.getAnnotations())).map(a -> a.annotationType().getName());
    var node = Stream.of(type.getName()).filter(name -> name.endsWith(".JsonNode"));
    var inherited = Stream.concat(marks(type.getSuperclass()), Stream.of(type.getInterfaces()).flatMap(Jackson::marks));
    return Stream.of(annotations, node, inherited).flatMap(names -> names).filter(name -> VERSIONS.stream().anyMatch(name::startsWith));
  }
}
