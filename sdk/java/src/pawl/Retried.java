package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Gives a method or a workflow a retry policy, so that Pawl runs it again after the exceptions that the policy selects with
 * {@link Backoff#on}. Actions are retried without it.
 *
 * <p>An annotation cannot hold an object, so put the {@link Backoff} into a static field and name that field: {@code @Retried("POLICY")}.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface Retried {
  /** The name of the static field, in the method's class, that holds the {@link Backoff}. */
  String value();
}
