package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares that an action, a sleep, a delegate or a named call of a {@link Workflow} had another name. A run that has recorded the step
 * under the former name keeps that name, and its result. If the names of steps have ids, end both names with *.
 */
@Repeatable(FormerStep.All.class)
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface FormerStep {
  /** The former name. */
  String was();

  /** The present name. */
  String is();

  /** Holds several of them. */
  @Retention(RetentionPolicy.RUNTIME)
  @java.lang.annotation.Target(ElementType.TYPE)
  @interface All {
    FormerStep[] value();
  }
}
