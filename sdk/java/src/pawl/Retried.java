package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Gives a method or a workflow a retry policy. The policy says how often and when Pawl runs the code again after it throws {@link Retry}, or
 * an exception that the policy selects with {@link Backoff#on}. Actions have their own policies, and are retried without this annotation.
 *
 * <p>An annotation cannot hold an object, so put the {@link Backoff} into a static field and name that field: {@code @Retried("POLICY")}.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface Retried {
  /** The name of the static field, in the method's class, that holds the {@link Backoff}. */
  String value();
}
