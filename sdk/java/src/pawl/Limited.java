package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Puts a method under a {@link Limit}, so that requests beyond the limit wait. An annotation cannot hold an object, so put the limit into a
 * static field and name that field: {@code @Limited("BANK")}.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface Limited {
  /** The name of the static field, in the method's class, that holds the {@link Limit}. */
  String value();
}
