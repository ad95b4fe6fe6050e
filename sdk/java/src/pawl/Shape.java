package pawl;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A type without variables. The one argument of an array is the type of its elements. */
record Shape(Class<?> raw, List<Shape> arguments) {
  private static final Shape ANY = new Shape(Object.class, List.of());

  static Shape of(Class<?> raw) {
    return new Shape(raw, raw.isArray() ? List.of(of(raw.componentType())) : List.of());
  }

  Shape argument(int i) {
    return i < arguments.size() ? arguments.get(i) : ANY;
  }

  /** Returns the shape of a type that a field or method of this one declares. */
  Shape resolve(Type type) {
    if (type instanceof Class<?> c) return of(c);
    if (type instanceof WildcardType w) return resolve(w.getUpperBounds()[0]);
    if (type instanceof ParameterizedType p) {
      return new Shape((Class<?>) p.getRawType(), Stream.of(p.getActualTypeArguments()).map(this::resolve).toList());
    }
    if (type instanceof GenericArrayType a) {
      var element = resolve(a.getGenericComponentType());
      return new Shape(element.raw.arrayType(), List.of(element));
    }
    int i = List.of(raw.getTypeParameters()).indexOf(type);
    if (i >= 0) return argument(i);
    boolean inherited = ((TypeVariable<?>) type).getGenericDeclaration() instanceof Class<?> c && !c.isInterface() && c.isAssignableFrom(raw);
    return inherited ? resolve(raw.getGenericSuperclass()).resolve(type) : ANY;
  }

  /** Returns the shape of a subclass with the arguments of this one, such as {@code Ok<Receipt>} for {@code Outcome<Receipt>}. */
  Shape subtype(Class<?> sub) {
    if (sub == raw) return this;
    var bound = new HashMap<Type, Shape>();
    for (Type parent : Stream.concat(Stream.ofNullable(sub.getGenericSuperclass()), Stream.of(sub.getGenericInterfaces())).toList()) {
      if (parent instanceof ParameterizedType p && p.getRawType() instanceof Class<?> c && raw.isAssignableFrom(c)) subtype(c).bind(p, bound);
    }
    return new Shape(sub, Stream.of(sub.getTypeParameters()).map(variable -> bound.getOrDefault(variable, ANY)).toList());
  }

  /** Notes which part of this shape each variable of a type stands for. */
  private void bind(Type type, Map<Type, Shape> bound) {
    if (type instanceof TypeVariable<?>) bound.put(type, this);
    if (type instanceof GenericArrayType a) argument(0).bind(a.getGenericComponentType(), bound);
    if (type instanceof ParameterizedType p && p.getRawType() == raw) {
      for (int i = 0; i < p.getActualTypeArguments().length; i++) argument(i).bind(p.getActualTypeArguments()[i], bound);
    }
  }

  /** Returns the fields that hold data, with the inherited ones first, and without those of the JDK's classes. */
  List<Field> fields() {
    if (ofJdk(raw)) return new ArrayList<>();
    var fields = of(raw.getSuperclass()).fields();
    for (var field : raw.getDeclaredFields()) {
      if (field.isSynthetic() || (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) != 0) continue;
      boolean hides = fields.stream().anyMatch(f -> f.getName().equals(field.getName()));
      if (hides && !Throwable.class.isAssignableFrom(raw)) { // an error must be reported in any case
        throw new PawlError("bad_payload", field + " hides a field of a superclass: rename one");
      }
      if (Throwable.class.isAssignableFrom(raw) && !field.trySetAccessible()) continue;
      field.setAccessible(true);
      fields.add(field);
    }
    return fields;
  }

  @Override
  public String toString() {
    return raw.getTypeName() + (arguments.isEmpty() || raw.isArray() ? "" : arguments.stream().map(Shape::toString).collect(Collectors.joining(",", "<", ">")));
  }

  static boolean ofJdk(Class<?> c) {
    return c.getClassLoader() == null || c.getClassLoader() == ClassLoader.getPlatformClassLoader();
  }

  /** Returns the name under which other processes know a class. */
  static String nameOf(Class<?> c) {
    return c.isAnnotationPresent(Name.class) ? c.getAnnotation(Name.class).value() : c.getSimpleName();
  }

  /** Returns the first value of a field: 0, false or null. */
  static Object zero(Class<?> c) {
    return c.isPrimitive() && c != void.class ? Array.get(Array.newInstance(c, 1), 0) : null;
  }
}
