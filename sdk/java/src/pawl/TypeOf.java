package pawl;

import java.lang.reflect.ParameterizedType;

/**
 * Stands in for a class literal when the type is generic, since Java has no {@code List<Receipt>.class}. Write
 * {@code new TypeOf<List<Receipt>>() {}}, including the braces.
 */
public abstract class TypeOf<T> {
  private record Named(Shape shape, Codec codec) {}

  private static final ClassValue<Named> BY_SUBCLASS = new ClassValue<>() {
    @Override
    protected Named computeValue(Class<?> c) {
      if (!(c.getGenericSuperclass() instanceof ParameterizedType p) || p.getRawType() != TypeOf.class) {
        throw new PawlError("bad_method", c.getName() + " names no type: write new TypeOf<List<Receipt>>() {}");
      }
      Shape shape = Shape.of(c).resolve(p.getActualTypeArguments()[0]);
      return new Named(shape, Codec.of(shape, "a value"));
    }
  };

  /** Captures the type argument of your anonymous subclass. */
  protected TypeOf() {}

  Shape shape() {
    return BY_SUBCLASS.get(getClass()).shape;
  }

  Codec codec() {
    return BY_SUBCLASS.get(getClass()).codec;
  }
}
