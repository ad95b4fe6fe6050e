package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Bounds the open runs of a {@link Workflow}, by {@link Limit#atOnce} and {@link Limit#each}. A run has its place until the run and its
 * undos have ended, also while it sleeps or is parked. Further runs wait on disk.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface LimitRuns {
  /** The name of the static field, in the workflow's class, that holds the limit. */
  String value();
}
