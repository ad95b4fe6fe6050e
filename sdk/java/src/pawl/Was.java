package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares the former name of something that you renamed, so that Pawl still finds its stored data and queued requests:
 * {@code @Was("cents") int balance;}.
 *
 * <p>It works on a field or a method of an actor, and on a field inside the value of an actor's field. Keep it for as long as data or requests
 * with the former name exist. For a step of a workflow, use {@link FormerStep}.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.FIELD, ElementType.METHOD})
public @interface Was {
  /** The former name. */
  String value();
}
