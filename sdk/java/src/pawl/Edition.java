package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares the rules for which a program is written. Put {@code @Edition(3)} on the application's package, in its package-info.java: it
 * then holds for the packages below too. On a class it holds for the nested classes and the subclasses. So tests, {@link Pawl#check} and
 * production have the same rules. All classes that a process hosts must have the same edition.
 *
 * <p>Use edition 3 for new programs. If Pawl cannot verify that a step is safe, it parks the invocation:
 *
 * <ul>
 *   <li>A replay must reach every recorded step and open wait before it takes a new step or ends. Otherwise the run goes to a release
 *       that fits, or is parked with its results and undos.
 *   <li>An invocation that has undos and ends with an unexpected exception is parked. A run that such an exception has parked is tried
 *       once on each release, unless it has cleaned up.
 *   <li>Actions are patient: only a {@link Failure} is a refusal, and after any other exception an action is tried again with the same
 *       key. A try has no time limit unless a {@link DefaultPolicy} or its own policy sets one.
 *   <li>An {@link Exploration} fails if a workflow uses the clock, a random value or the network outside of an action.
 *   <li>{@link Pawl#saveProgress} throws once the try is canceled or has timed out.
 * </ul>
 *
 * <p>A class without the annotation has edition 1, which docs/reference/editions.md describes.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface Edition {
  /** 1, 2 or 3. */
  int value();
}
