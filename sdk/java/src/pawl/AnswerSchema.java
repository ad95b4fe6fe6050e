package pawl;

import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The JSON Schema of a type that has a codec, by which the engine checks the events for a wait. */
final class AnswerSchema {
  private static final Message TIME = typed("string").with("format", "date-time");
  private static final Map<Class<?>, Message> SCALARS = Map.ofEntries(
      Map.entry(Void.class, new Message()),
      Map.entry(Boolean.class, typed("boolean")),
      Map.entry(Byte.class, integer(Byte.MAX_VALUE)),
      Map.entry(Short.class, integer(Short.MAX_VALUE)),
      Map.entry(Integer.class, integer(Integer.MAX_VALUE)),
      Map.entry(Long.class, integer(Long.MAX_VALUE)),
      Map.entry(BigInteger.class, typed("integer")),
      Map.entry(Float.class, typed("number").with("minimum", -Float.MAX_VALUE).with("maximum", Float.MAX_VALUE)),
      Map.entry(Double.class, typed("number")),
      Map.entry(Duration.class, typed("number")),
      Map.entry(BigDecimal.class, typed(List.of("number", "string")).with("pattern", "^[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?$")),
      Map.entry(Character.class, typed("string").with("minLength", 1).with("maxLength", 1)),
      Map.entry(UUID.class, typed("string").with("format", "uuid")),
      Map.entry(LocalDate.class, typed("string").with("format", "date")),
      Map.entry(Instant.class, TIME),
      Map.entry(OffsetDateTime.class, TIME),
      Map.entry(ZonedDateTime.class, TIME),
      Map.entry(byte[].class, typed("string").with("contentEncoding", "base64")));

  private static final ClassValue<Json> BY_CLASS = new ClassValue<>() {
    @Override
    protected Json computeValue(Class<?> c) {
      return ofAnswer(Shape.of(c));
    }
  };

  private final Map<Shape, String> names = new HashMap<>();
  private final Message definitions = new Message();

  private AnswerSchema() {}

  /** Returns null for a type that takes any value, or that Jackson reads. */
  static Json of(Class<?> type) {
    return BY_CLASS.get(type);
  }

  /** An event may leave fields out. An event for a record with a primitive field needs at least one, or it would be a "no". */
  static Json ofAnswer(Shape shape) {
    boolean needsMember = shape.raw().isRecord() && !Jackson.converts(shape.raw()) && shape.fields().stream().anyMatch(f -> f.getType().isPrimitive());
    var schema = new AnswerSchema();
    var top = new Message().with(schema.of(shape)).with("minProperties", needsMember ? 1 : null);
    boolean constructs = !schema.names.isEmpty();
    return schema.whole(top.with("decoder", constructs ? AnswerDecoders.register(shape) : null));
  }

  /** Returns the schemas of the inputs of a type's methods, for the forms of the console. */
  static Message inputs(ActorType type) {
    var all = new Message();
    type.methods.values().forEach(m -> {
      if (m.input() == null || m.wrapper() != null) return;
      var schema = new AnswerSchema();
      all.with(m.name(), schema.whole(new Message().with(schema.of(Shape.of(type.of).resolve(m.reflected().getGenericParameterTypes()[0])))));
    });
    return all;
  }

  /** Adds the definitions to the outermost schema. */
  private Json whole(Message top) {
    return top.members().isEmpty() ? null : Json.of(top.with("$defs", names.isEmpty() ? null : definitions));
  }

  private static Message typed(Object type) {
    return new Message().with("type", type);
  }

  private static Message integer(long max) {
    return typed("integer").with("minimum", -max - 1).with("maximum", max);
  }

  /** Returns the schema of a part of the answer, which may be null unless it is primitive. */
  private Message part(Shape shape) {
    Message schema = of(shape);
    if (shape.raw().isPrimitive() || schema.members().isEmpty()) return schema;
    if (schema.get("type") instanceof String type) return new Message().with(schema).with("type", List.of(type, "null"));
    return new Message().with("anyOf", List.of(schema, typed("null")));
  }

  private Message of(Shape shape) {
    Class<?> type = MethodType.methodType(shape.raw()).wrap().returnType();
    if (type == Object.class || Jackson.converts(type)) return new Message();
    if (SCALARS.containsKey(type)) return SCALARS.get(type);
    if (type.isEnum()) return new Message().with("enum", Stream.of(type.getEnumConstants()).map(c -> ((Enum<?>) c).name()).toList());
    if (Scalars.of(type).isPresent()) return typed("string");
    if (type == Optional.class) return part(shape.argument(0));
    if (type.isArray() || Collection.class.isAssignableFrom(type)) return typed("array").with("items", part(shape.argument(0)));
    if (Map.class.isAssignableFrom(type)) {
      Message key = of(shape.argument(0));
      boolean number = "integer".equals(key.get("type")) || "number".equals(key.get("type"));
      return typed("object").with("propertyNames", number ? new Message().with("contentSchema", key) : key).with("additionalProperties", part(shape.argument(1)));
    }
    if (Modifier.isAbstract(type.getModifiers())) {
      var kinds = Structs.family(type).filter(c -> !Modifier.isAbstract(c.getModifiers())).distinct().map(c -> {
        var tag = new Message().with(Structs.TAG, new Message().with("const", Shape.nameOf(c)));
        return struct(shape.subtype(c), tag);
      });
      return defined(shape, () -> new Message().with("anyOf", kinds.toList()));
    }
    return defined(shape, () -> struct(shape, new Message()));
  }

  /** Returns a reference to a schema, since a type may contain itself. */
  private Message defined(Shape shape, Supplier<Message> schema) {
    if (names.putIfAbsent(shape, "t" + names.size()) == null) definitions.with(names.get(shape), schema.get());
    return new Message().with("$ref", "#/$defs/" + names.get(shape));
  }

  /** The given properties are required. */
  private Message struct(Shape shape, Message properties) {
    var required = new ArrayList<>(properties.members().keySet());
    for (var field : shape.fields()) properties.with(field.getName(), part(shape.resolve(field.getGenericType())));
    return typed("object").with("properties", properties).with("required", required);
  }
}
