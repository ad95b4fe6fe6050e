package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Sets the retry policy of all actions, including transactions and undo functions: {@code @DefaultPolicy(timeout = "10s")}.
 *
 * <p>Put it in the {@code package-info.java} of your application's top package. It then covers the packages below too. On a class, it covers
 * the nested classes and the subclasses. Write durations like {@code 500ms}, {@code 10s}, {@code 1h30m} or {@code 7d}.
 *
 * <p>An action's own {@link Backoff} overrides only the settings that it has. An action with its own {@link Backoff#progressTimeout} does not
 * get the default timeout.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface DefaultPolicy {
  /** The most attempts of an action, or 0 for no limit. See {@link Backoff#attempts}. */
  int attempts() default 0;

  /** The wait before the first retry. See {@link Backoff#first}. */
  String first() default "";

  /** The longest wait between two attempts. See {@link Backoff#max}. */
  String max() default "";

  /** How long one attempt may take. See {@link Backoff#timeout}, which also has the default. */
  String timeout() default "";

  /** How long your providers remember an idempotency key. See {@link Backoff#keyLife}. */
  String keyLife() default "";
}
