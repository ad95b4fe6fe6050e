package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Sets how long Pawl keeps the id and the result of a {@link Workflow}'s run after the run ends: {@code @Keep(days = 30)}. The default is 7
 * days.
 *
 * <p>During that time, a start with the same id finds the ended run. Afterwards it creates a new run, so choose a time that is longer than any
 * duplicate start can be delayed.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Keep {
  /** The number of days, to which {@link #seconds} are added. */
  int days() default 0;

  /** The number of seconds, to which {@link #days} are added. */
  long seconds() default 0;
}
