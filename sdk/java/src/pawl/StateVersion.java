package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares the version of an actor's state. Put it in place of the last {@link Conversion} of the class, once the command
 * {@code pawl actors convert} has converted all actors.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface StateVersion {
  /** The version, from 1. */
  int value();
}
