package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Sets how long an unused actor stays in memory. The default is 5 minutes. Its stored fields are not affected, and the next request loads the
 * actor again.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Idle {
  /** The time since the actor's last use, in seconds. */
  long seconds();
}
