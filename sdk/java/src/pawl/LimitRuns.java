package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Limits how many runs of a {@link Workflow} are open at the same time, with {@link Limit#atOnce} and {@link Limit#each}. Further runs wait on
 * disk. A run holds its concurrency slot until the run and its undos have ended, even while it sleeps or is parked.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface LimitRuns {
  /** The name of the static field, in the workflow's class, that holds the {@link Limit}. */
  String value();
}
