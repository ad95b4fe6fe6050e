package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Selects the version of Pawl's rules that your program is written for. Use {@code @Edition(3)} for new programs. A class without the
 * annotation has edition 1, which docs/reference/editions.md describes.
 *
 * <p>Put the annotation in the {@code package-info.java} of your application's top package. It then covers the packages below too, so tests,
 * {@link Pawl#check} and production have the same rules. On a class, it covers the nested classes and the subclasses. All classes that one
 * process hosts must have the same edition.
 *
 * <p>In edition 3, Pawl parks an invocation (pauses it until a fix or an operator's command) whenever it cannot verify that continuing is
 * safe:
 *
 * <ul>
 *   <li>A replay must reach every recorded step and open wait before it takes a new step or ends. Otherwise the run moves to a compatible
 *       release, or is parked and keeps its results and undos.
 *   <li>An unexpected exception parks an invocation that has undos, and the undos do not run. Each new release retries such a run once, unless
 *       the run has already executed a {@link Pawl#cleanUp}.
 *   <li>Only a {@link Failure} is a declared error of an action. After any other exception, Pawl retries the action with the same key. An
 *       attempt has no time limit unless a {@link DefaultPolicy} or the action's own {@link Backoff} sets one.
 *   <li>An {@link Exploration} fails if a workflow uses the clock, a random value or the network outside of an action.
 *   <li>{@link Pawl#saveProgress} throws once the attempt is canceled or has timed out.
 * </ul>
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface Edition {
  /** The edition: 1, 2 or 3. */
  int value();
}
