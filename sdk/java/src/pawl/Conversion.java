package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a static method of an actor that converts stored state from the version before. State begins in version 1, and a class has the
 * version of its last conversion. Code never runs on state of a newer version.
 *
 * <pre>
 * record InDollars(int dollars) {}
 * record InCents(int cents) {}
 *
 * &#64;Conversion(to = 2)
 * static InCents toCents(InDollars old) {
 *   return new InCents(100 * old.dollars());
 * }
 * </pre>
 *
 * <p>The fields of the parameter's record are replaced by those of the result, and all others stay. A field without a stored value is zero or
 * null. A {@link PawlMap} or a {@link PawlLog} is not converted.
 *
 * <p>The conversion runs when an actor with older state is loaded, also for a read-only method, and is recorded with the next method that
 * succeeds. It may run many times and concurrently, so it must depend only on its argument. If it throws, the method does not run, and the
 * state is unchanged.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface Conversion {
  /** The version of the result. */
  int to();
}
