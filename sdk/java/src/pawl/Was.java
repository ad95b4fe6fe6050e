package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * The former name of a field or a method of an actor, or of a field inside the value of an actor's field. Keep it as long as
 * data or requests with that name exist.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.FIELD, ElementType.METHOD})
public @interface Was {
  String value();
}
