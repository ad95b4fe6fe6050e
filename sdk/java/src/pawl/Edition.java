package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares the rules for which a program is written. Put {@code @Edition(2)} on the application's package, in its package-info.java: it
 * then holds for the packages below too. On a class it holds for the nested classes and the subclasses. So tests, {@link Pawl#check} and
 * production have the same rules. All classes that a process hosts must have the same edition.
 *
 * <p>Use edition 2 for new programs. If Pawl cannot verify that a step is safe, it parks the invocation:
 *
 * <ul>
 *   <li>A run is parked, with its results and undos, if a replay is not shown to fit its record. So is an invocation that has undos and
 *       ends with an unexpected exception.
 *   <li>The exception of an action is a refusal only if it is a {@link Failure}. After any other exception the action is tried again with
 *       the same key, and without a patient {@link DefaultPolicy} the tenth try parks the invocation.
 *   <li>{@link Pawl#saveProgress} throws once the try is canceled or has timed out.
 * </ul>
 *
 * <p>A class without the annotation has edition 1, which docs/reference/edition-1.md describes.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface Edition {
  /** 1 or 2. */
  int value();
}
