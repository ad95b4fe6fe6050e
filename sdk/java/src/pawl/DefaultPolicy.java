package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Gives all actions a {@link Backoff}, also transactions and undo functions. Put it beside {@code @Edition(2)}, whose reach it has:
 * {@code @DefaultPolicy(patient = true, timeout = "10s")}. Durations are written like 500ms, 10s and 1h30m.
 *
 * <p>The Backoff of an action overrides the members that it sets. An action with its own progressTimeout does not get the default timeout.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface DefaultPolicy {
  /** See {@link Backoff#patient}. A run that an unexpected exception has parked is also tried once on each release, unless it has cleaned up. */
  boolean patient() default false;

  /** 0 for no limit. */
  int attempts() default 0;

  String first() default "";

  String max() default "";

  String timeout() default "";

  String keyLife() default "";
}
