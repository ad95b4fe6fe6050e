package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares that you renamed a step of a {@link Workflow}: {@code @FormerStep(was = "charge", is = "pay")}. Without it, the code would not
 * match the recorded steps of open runs, and Pawl would park them. With it, a run that recorded the former name keeps that name and its
 * result.
 *
 * <p>It works for an action, a sleep, a child and a named call. If your step names end with an id, end both names with {@code *}.
 */
@Repeatable(FormerStep.All.class)
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface FormerStep {
  /** The former name of the step. */
  String was();

  /** The name that the step has in this code. */
  String is();

  /** Lets the compiler store several {@link FormerStep} annotations on one class. You do not write it yourself. */
  @Retention(RetentionPolicy.RUNTIME)
  @java.lang.annotation.Target(ElementType.TYPE)
  @interface All {
    FormerStep[] value();
  }
}
