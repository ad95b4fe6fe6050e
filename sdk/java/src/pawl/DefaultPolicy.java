package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Gives all actions a {@link Backoff}, also transactions and undo functions. Put it beside {@code @Edition(3)}, whose reach it has:
 * {@code @DefaultPolicy(timeout = "10s")}. Durations are written like 500ms, 10s and 1h30m.
 *
 * <p>The Backoff of an action overrides the members that it sets. An action with its own progressTimeout does not get the default timeout.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface DefaultPolicy {
  /** Gives edition 2 the patience of edition 3, which is patient whatever this says. See {@link Backoff#patient}. */
  boolean patient() default false;

  /** 0 for no limit. */
  int attempts() default 0;

  String first() default "";

  String max() default "";

  String timeout() default "";

  String keyLife() default "";
}
