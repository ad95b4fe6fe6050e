package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares an index, so that you can find and count actors with {@link Pawl#index}. On a field of an actor, it is the index of that field. On
 * the class, it names the fields: {@code @Indexed(fields = {"seller", "ends"}, where = "status=open")}.
 */
@Repeatable(Indexed.All.class)
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.FIELD, ElementType.TYPE})
public @interface Indexed {
  /** On a class, the fields by which the index is sorted. */
  String[] fields() default {};

  /**
   * The conditions that each actor of the index meets, as {@code FIELD=VALUE}. A value needs no quotes. A search repeats each condition with
   * {@link Index#where}.
   */
  String[] where() default {};

  /** Lets the compiler store several {@link Indexed} annotations in one place. You do not write it yourself. */
  @Retention(RetentionPolicy.RUNTIME)
  @java.lang.annotation.Target({ElementType.FIELD, ElementType.TYPE})
  @interface All {
    /** The annotations. */
    Indexed[] value();
  }
}
