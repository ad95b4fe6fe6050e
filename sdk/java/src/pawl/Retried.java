package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Gives a method a {@link Backoff} for its attempts. */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface Retried {
  /** The name of the static field, in the method's class, that holds the policy. */
  String value();
}
